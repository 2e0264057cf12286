using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Ham4Db.Agents;
using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Ports;
using Ham4Db.Core.Protection;
using Ham4Db.Core.Rebuilding;
using Ham4Db.Core.Reconciliation;
using Ham4Db.Functions.Agents;
using Ham4Db.Functions.Clusters;
using Ham4Db.Functions.Common;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Configuration.Hosts;
using Ham4Db.Functions.Configuration.Joining;
using Ham4Db.Functions.Inventory;
using Ham4Db.Functions.Readiness;
using Ham4Db.Functions.ReadModel;
using Ham4Db.Functions.Rebuilding;
using Ham4Db.Functions.RollingRestarts;
using Ham4Db.Functions.Services;
using Ham4Db.Functions.State.Clusters;
using Ham4Db.Functions.State.Operations;
using Ham4Db.Functions.State.Setup;
using Ham4Db.Functions.Store;
using Ham4Db.OpenGaussAgent.Protocol;
using Ham4Db.Storage;
using Microsoft.Azure.Functions.Worker;
using Microsoft.DurableTask;
using Microsoft.DurableTask.Client;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Ham4Db.Functions.Setup;

/// <summary>Keeps <see cref="Ham4DbOptions.Stored"/> and this manager's certificate current. It idles without a CA.</summary>
internal sealed partial class Enrollment(
    FleetStore store,
    Ham4DbOptions options,
    TimeProvider time,
    ILogger<Enrollment> logger
) : BackgroundService, IHostedLifecycleService
{
    /// <summary>Every manager that has its store knows of a change after this time.</summary>
    public static readonly TimeSpan Spread = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan ReadEvery = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RenewEvery = TimeSpan.FromMinutes(1);

    private readonly Lazy<Authority> _authority = new(() => Authority.Load(options.AuthorityFolder));
    private readonly SemaphoreSlim _reading = new(1);
    private long _renewedAt;
    private string _problem = "";

    public bool IsEnabled => options.AuthorityFolder.Length > 0;

    /// <exception cref="OperationException">This manager has no CA.</exception>
    public Authority Authority =>
        IsEnabled
            ? _authority.Value
            : throw OperationException.Refused("This manager has no CA. Run 'ham4db init' on its host.");

    public IReadOnlyList<string> ManagerUrls =>
        [
            .. options
                .Stored.Hosts.Where(host => host is { IsManager: true, RemovedAt: null })
                .Select(host => host.ManagerUrl)
                .Order(StringComparer.Ordinal),
        ];

    /// <summary>Reads the settings from the shared store, for a caller that is about to change or pass them on.</summary>
    /// <exception cref="StoreUnavailableException">This manager works on its local copy, which may be outdated.</exception>
    public Task<StoredSettings> ReadSharedAsync(CancellationToken cancellationToken) =>
        store.DetachedSince is null
            ? ReadAsync(cancellationToken)
            : throw new StoreUnavailableException("This manager cannot reach the shared store.");

    public async Task<StoredSettings> ReadAsync(CancellationToken cancellationToken)
    {
        var secret = Authority.Secrets;

        // One at a time, so that an older reading never replaces a newer one.
        await _reading.WaitAsync(cancellationToken);
        try
        {
            var hosts = await store.Setups.ListHostsAsync(cancellationToken);
            var clusters = await store.Setups.ListClustersAsync(cancellationToken);
            options.Stored = new(
                hosts,
                clusters,
                accounts => ClusterAccounts.Decrypt(accounts, secret),
                options.AuthorityFile(),
                options.ManagerFile()
            );
            return options.Stored;
        }
        finally
        {
            _reading.Release();
        }
    }

    // The first probes already need the passwords.
    public Task StartingAsync(CancellationToken cancellationToken) =>
        IsEnabled ? RefreshAsync(cancellationToken) : Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override void Dispose()
    {
        base.Dispose();
        _reading.Dispose();
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (IsEnabled)
        {
            await Task.Delay(ReadEvery, time, stoppingToken);
            await RefreshAsync(stoppingToken);
        }
    }

    [LoggerMessage(
        EventId = 3960,
        Level = LogLevel.Error,
        Message = "The settings of joined hosts are not current: {Problem}"
    )]
    private static partial void LogProblem(ILogger logger, string problem);

    private async Task RefreshAsync(CancellationToken cancellationToken)
    {
        try
        {
            await ReadAsync(cancellationToken);
            await AnnounceAsync(cancellationToken);
            if (time.GetElapsedTime(_renewedAt) > RenewEvery)
            {
                _renewedAt = time.GetTimestamp();
                ManagerCertificate.Ensure(options, Authority, time.GetUtcNow());
            }

            _problem = "";
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            var problem =
                exception is AuthenticationTagMismatchException
                    ? "The stored passwords were encrypted with another secret than the one in AuthorityFolder."
                    : exception.Message;
            if (problem != _problem)
            {
                LogProblem(logger, problem);
            }

            _problem = problem;
        }
    }

    // Agents learn of a manager only once it runs, because they would wait for one that never starts.
    private async Task AnnounceAsync(CancellationToken cancellationToken)
    {
        var url = ManagerCertificate.UrlOf(options);
        var text = url.AbsoluteUri.TrimEnd('/');
        if (options.Stored.FindHost(url.IdnHost) is { } known && (known.ManagerUrl == text || !known.IsManager))
        {
            return;
        }

        var own = new JoinedHost
        {
            Name = url.IdnHost,
            ManagerUrl = text,
            JoinedAt = time.GetUtcNow(),
        };
        await store.Setups.ChangeHostAsync(
            own.Name,
            now => now is null ? own : now with { ManagerUrl = text },
            cancellationToken
        );
        await ReadAsync(cancellationToken);
    }
}
