using System.Security.Cryptography;
using Ham4Db.Engines.Shared.Tls;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;
using Ham4Db.Storage;
using Microsoft.Extensions.Hosting;

namespace Ham4Db.Functions.Work;

/// <summary>Keeps <see cref="Ham4DbOptions.Stored"/> and this manager's certificate current. It idles without a CA.</summary>
internal sealed partial class Enrollment(
    FleetStore store,
    Ham4DbOptions options,
    TimeProvider time,
    ILogger<Enrollment> logger,
    IHostApplicationLifetime? lifetime = null
) : BackgroundService, IHostedLifecycleService
{
    /// <summary>Every manager that has its store knows of a change after this time.</summary>
    public static readonly TimeSpan Spread = TimeSpan.FromSeconds(3);

    private static readonly TimeSpan ReadEvery = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RenewEvery = TimeSpan.FromMinutes(1);

    private readonly Lazy<KeyRing> _keys = new(options.LoadKeys);
    private readonly SemaphoreSlim _reading = new(1);
    private long _renewedAt;
    private string _problem = "";

    public bool IsEnabled => options.HasAuthority();

    /// <exception cref="OperationException">This manager has no CA.</exception>
    public KeyRing Keys =>
        IsEnabled
            ? _keys.Value
            : throw OperationException.Refused(
                options.BehindProxy
                    ? "This manager has no CA. Deploy it with infra/deploy.sh, or set AuthorityKeys."
                    : "This manager has no CA. Run 'ham4db init' on its host."
            );

    public IReadOnlyList<string> ManagerUrls =>
        [
            .. options
                .Stored.Hosts.Where(host => host is { IsManager: true, RemovedAt: null })
                .Select(host => host.ManagerUrl)
                .Order(StringComparer.Ordinal),
        ];

    /// <summary>Whether another process may answer the next request.</summary>
    public bool HasPeers => options.BehindProxy || ManagerUrls.Count > 1;

    /// <summary>False while this manager works on its local copy.</summary>
    public bool IsShared => store.DetachedSince is null;

    /// <summary>Reads the settings from the shared store, for a caller that is about to change or pass them on.</summary>
    /// <exception cref="StoreUnavailableException">This manager works on its local copy, which may be outdated.</exception>
    public Task<StoredSettings> ReadSharedAsync(CancellationToken cancellationToken) =>
        IsShared
            ? ReadAsync(cancellationToken)
            : throw new StoreUnavailableException("This manager cannot reach the shared store.");

    public async Task<StoredSettings> ReadAsync(CancellationToken cancellationToken)
    {
        var secret = Keys.Secrets;

        // One at a time, so that an older reading never replaces a newer one.
        await _reading.WaitAsync(cancellationToken);
        try
        {
            var hosts = await store.Hosts.ListAsync(cancellationToken);
            var clusters = await store.Setups.ListAsync(cancellationToken);
            options.Stored = new(
                hosts,
                clusters,
                accounts => ClusterAccounts.Decrypt(accounts, secret),
                options.AuthorityFile(),
                options.ManagerFile()
            )
            {
                Poolers = JoinedPoolers.AdminsOf(clusters, secret, options.AuthorityFile(), options.Stored.Poolers),
            };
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

    public override Task StartAsync(CancellationToken cancellationToken) =>
        IsEnabled ? base.StartAsync(cancellationToken) : Task.CompletedTask;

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
        while (!stoppingToken.IsCancellationRequested)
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

    [LoggerMessage(
        EventId = 3961,
        Level = LogLevel.Critical,
        Message = "The manager {Name} was removed, and stops. Disable its service, or run 'ham4db join' with a new token."
    )]
    private static partial void LogRemoved(ILogger logger, string name);

    private async Task RefreshAsync(CancellationToken cancellationToken)
    {
        try
        {
            await ReadAsync(cancellationToken);
            StopIfRemoved();
            await AnnounceAsync(cancellationToken);
            await ReencryptAsync(cancellationToken);
            if (time.GetElapsedTime(_renewedAt) > RenewEvery)
            {
                _renewedAt = time.GetTimestamp();
                ManagerCertificate.Ensure(options, Keys, time.GetUtcNow());
            }

            _problem = "";
        }
        catch (Exception exception) when (!cancellationToken.IsCancellationRequested)
        {
            var problem =
                exception is AuthenticationTagMismatchException
                    ? "The stored passwords were encrypted with another secret than the one in AuthorityFolder or AuthorityKeys."
                    : exception.Message;
            if (problem != _problem)
            {
                LogProblem(logger, problem);
            }

            _problem = problem;
        }
    }

    // Agents no longer report to it, so it must not take over clusters.
    private void StopIfRemoved()
    {
        var name = ManagerCertificate.UrlOf(options).IdnHost;
        if (IsShared && options.Stored.FindManager(name) is { RemovedAt: not null })
        {
            LogRemoved(logger, name);
            lifetime?.StopApplication();
        }
    }

    // Agents learn of a manager only once it runs, because they would wait for one that never starts.
    private async Task AnnounceAsync(CancellationToken cancellationToken)
    {
        var url = ManagerCertificate.UrlOf(options);
        var text = url.AbsoluteUri.TrimEnd('/');
        var (trusts, issuedBy) = (AuthorityPin.Of(Keys.Trusted), AuthorityPin.Of(Keys.Issuer.Pem));
        if (
            options.Stored.FindManager(url.IdnHost) is { } known
            && (known.ManagerUrl, known.Trusts, known.IssuedBy) == (text, trusts, issuedBy)
        )
        {
            return;
        }

        var own = new JoinedHost { Name = url.IdnHost, JoinedAt = time.GetUtcNow() };
        await store.Hosts.ChangeAsync(
            own.Name,
            isManager: true,
            now => (now ?? own) with { ManagerUrl = text, Trusts = trusts, IssuedBy = issuedBy },
            cancellationToken
        );
        await ReadAsync(cancellationToken);
    }

    private async Task ReencryptAsync(CancellationToken cancellationToken)
    {
        if (Keys.Stage != KeyStage.InUse || !IsShared)
        {
            return;
        }

        foreach (var cluster in options.Stored.Clusters.Where(cluster => KeyRotation.HasOldPasswords(cluster, Keys)))
        {
            await store.Setups.ChangeAsync(cluster.Name, now => KeyRotation.Reencrypt(now!, Keys), cancellationToken);
        }
    }
}
