using System.Diagnostics;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.MySql.Connections;
using Ham4Db.Engines.MySql.Sessions;
using Microsoft.Extensions.Logging;
using MySqlConnector;

namespace Ham4Db.Engines.MySql.Liveness;

/// <summary>One request to become read-only. It waits for a hung server until it is answered or withdrawn.</summary>
internal sealed class FenceRequest(
    InstanceKey key,
    ConnectionOpener opener,
    MySqlEngineOptions options,
    ILogger logger,
    CancellationToken withdrawal
)
{
    /// <summary>How long the request waits for a hung server.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromHours(1);

    /// <summary>How long one attempt to reach a hung server for help lasts; the first one after it wakes comes through at once.</summary>
    private static readonly TimeSpan HelperPatience = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan HelperPause = TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource<bool> _confirmed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Whether the server became read-only.</summary>
    public Task<bool> Confirmed => _confirmed.Task;

    /// <summary>The connection broke before an answer came.</summary>
    public bool WasDisconnected { get; private set; }

    /// <summary>Sends the request and then ends the clients. When this returns, its helper has stopped too.</summary>
    /// <param name="connection">Carries the request.</param>
    /// <param name="keep">Takes the connection back if it is still good.</param>
    /// <param name="unwatched">Is canceled when the instance is no longer watched: the request stays, without help.</param>
    public async Task RunAsync(ServerConnection connection, Action<ServerConnection> keep, CancellationToken unwatched)
    {
        var started = Stopwatch.GetTimestamp();
        using var endOfHelp = CancellationTokenSource.CreateLinkedTokenSource(withdrawal, unwatched);
        var helping = Task.CompletedTask;
        try
        {
            withdrawal.ThrowIfCancellationRequested();
            var switching = connection.ExecuteAsync(
                ReadOnlySwitch.On(connection.Dialect, options.UseSuperReadOnly),
                Patience,
                withdrawal
            );
            helping = HelpAsync(switching, connection.Id, endOfHelp.Token);
            await switching;
            _confirmed.SetResult(true);

            // Transactions that were open when the server hung must not go on; clients then find the new primary.
            var elapsed = (long)Stopwatch.GetElapsedTime(started).TotalMilliseconds;
            var clients = await ClientConnections.EndAsync(connection, options.OperationTimeout, withdrawal);
            Log.Fenced(logger, key, elapsed, clients.Ended);
            keep(connection);
        }
        catch (OperationCanceledException)
        {
            connection.Abort();
            Log.FenceWithdrawn(logger, key);
        }
        catch (MySqlException exception)
        {
            Log.FenceFailed(logger, key, FailureClassifier.Classify(key, exception, Patience).Message);
            keep(connection);
        }
        catch (InstanceUnreachableException exception)
        {
            connection.Abort();
            WasDisconnected = exception.Failure.Kind == ProbeFailureKind.Disconnected;
            Log.FenceFailed(logger, key, exception.Failure.Message);
        }
        finally
        {
            _confirmed.TrySetResult(false);
            await helping;
        }
    }

    /// <summary>A server that wakes takes the request at once, but it may hold commits that wait for acknowledgements.</summary>
    private async Task HelpAsync(Task switching, uint connectionId, CancellationToken cancellationToken)
    {
        while (!switching.IsCompleted && !cancellationToken.IsCancellationRequested)
        {
            try
            {
                await SemiSyncUnblocker.HelpAsync(
                    switching,
                    connectionId,
                    () => opener.OpenAsync(key, HelperPatience, cancellationToken),
                    options.OperationTimeout,
                    cancellationToken
                );
            }
            catch (Exception exception)
                when (exception is InstanceUnreachableException or MySqlException or OperationCanceledException)
            {
                await Task.WhenAny(switching, Task.Delay(HelperPause, cancellationToken));
            }
        }
    }
}
