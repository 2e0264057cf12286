using Ham4Db.Agent.Commands;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Elections;
using Ham4Db.Agent.Fencing;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.PostgreSql;

namespace Ham4Db.Agent.Restarting;

/// <summary>Restarts a standby as it is, and a primary read-only. Only a manager gives a primary its writes back.</summary>
internal sealed class PostgreSqlRestart(
    AgentOptions options,
    DatabasePrograms programs,
    WriteLease lease,
    VoterFile voter
) : IRestartMethod
{
    private const string ReadOnly = "default_transaction_read_only";

    private readonly PostgreSqlServer _server = new(options, programs);

    private bool IsStandby => File.Exists(StandbyFence.PathIn(programs.DataFolder));

    // Debian's unit removes postmaster.pid after a crash, but not the lock file of the socket.
    public bool HasCrashed(SeenServer server) =>
        IsLockedBy(server, Path.Combine(programs.DataFolder, "postmaster.pid"))
        || (
            server.Postmaster is { SocketFolder: { } folder, Port: { } port }
            && IsLockedBy(server, Path.Combine(folder, $".s.PGSQL.{port}.lock"))
        );

    public string? WhyNotStart(SeenServer server)
    {
        if (StandbyFence.Read(programs.DataFolder) is not null)
        {
            return "It is fenced.";
        }
        if (IsStandby ? PromotesItself() : File.Exists(Path.Combine(programs.DataFolder, "recovery.signal")))
        {
            return "It would promote itself at the end of its recovery.";
        }
        if (IsStandby)
        {
            return null;
        }
        if (server.Arguments.Any(word => word.Replace('-', '_').Contains(ReadOnly, StringComparison.OrdinalIgnoreCase)))
        {
            return $"Its command line sets {ReadOnly}, so it may start writable.";
        }

        // A client can override the setting, which is harmless only while there is no successor.
        return lease.IsUndisputed
            ? null
            : "No manager confirms that it is still the primary, or a failover is running.";
    }

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (!IsStandby && !voter.IsEnrolled)
        {
            _server.Settings.Set(new() { [ReadOnly] = "on" });
        }

        // A backend that has outlived the postmaster holds the shared memory, which prevents a start.
        ProcessTable.KillBackends(programs.DataFolder);
        await _server.StartAsync(progress: null, cancellationToken);
    }

    private static bool IsLockedBy(SeenServer server, string path) =>
        File.Exists(path) && File.ReadLines(path).FirstOrDefault() == $"{server.Postmaster.Process.Pid}";

    private bool PromotesItself() =>
        string.Equals(
            _server.Settings.Read().GetValueOrDefault("recovery_target_action"),
            "promote",
            StringComparison.OrdinalIgnoreCase
        ) && _server.Settings.HasRecoveryTarget;
}
