using Ham4Db.Core.Ports;
using Ham4Db.Engines.PostgreSql.Connections;
using Ham4Db.Engines.Shared;
using Npgsql;

namespace Ham4Db.Engines.PostgreSql.Liveness;

/// <summary>
/// Reads the last message that a backend sends to an idle connection. SQLSTATE 57P01 stands for a fast shutdown, an
/// immediate shutdown and the death of the postmaster alike, and the text is translated, so the routine tells which.
/// </summary>
internal static class ShutdownListener
{
    private const string ShutdownRoutine = "ProcessInterrupts";

    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(15);

    /// <summary>Waits until the connection ends or the token is canceled.</summary>
    public static async Task<ConnectionEnding> ListenAsync(
        ServerConnection connection,
        CancellationToken cancellationToken
    )
    {
        // The crash of another backend is announced as a warning.
        var hasCrashed = false;
        connection.OnNotice(notice => hasCrashed |= notice.SqlState == PostgresErrorCodes.CrashShutdown);
        try
        {
            while (true)
            {
                await connection.ListenAsync(CheckInterval, cancellationToken);
                // A connection to a host that was reset would otherwise look open forever.
                await connection.AskAsync("SELECT ''", AnswerTimeout, cancellationToken);
            }
        }
        catch (InstanceUnreachableException exception)
        {
            return exception switch
            {
                _ when hasCrashed => ConnectionEnding.CrashRecovery,
                {
                    InnerException: PostgresException
                    {
                        SqlState: PostgresErrorCodes.AdminShutdown,
                        Routine: ShutdownRoutine
                    }
                } => ConnectionEnding.Orderly,
                { Failure.Kind: ProbeFailureKind.Disconnected } => ConnectionEnding.Abrupt,
                _ => ConnectionEnding.Unknown,
            };
        }
        catch (Exception exception) when (exception is OperationCanceledException or PostgresException)
        {
            return ConnectionEnding.Unknown;
        }
    }
}
