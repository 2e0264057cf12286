using System.CommandLine;

namespace Ham4Db.Cli.Help;

/// <summary>What to know before running a command: how it can lose data, and which command is preferred.</summary>
internal static class CommandNotes
{
    private const string AskStatus = "To check a cluster's health, use 'ham4db status'.";

    private static readonly Dictionary<string, string> Losses = new(StringComparer.Ordinal)
    {
        ["failover"] = "The new primary may lack the last commits. Read the line 'Loss' of --dry-run first.",
        ["recover"] =
            "It accepts that the new primary may lack the last commits. Read the line 'Loss' of --dry-run first.",
        ["site promote"] =
            "The commits that the standby site has not received are lost. Without --confirm, it only states them.",
        ["resume"] = "With --from, every other server's data is replaced. With --force, Ham4Db can undo a restore.",
        ["accept-primary"] = "If the server's successor has accepted writes, this server lacks them.",
        ["rebuild"] =
            "The server's data is replaced. Its own transactions are saved first, as far as its log has them.",
        ["repair"] =
            "The data of those replicas is replaced. Their own transactions are saved first, as far as their logs have them.",
        ["replica add"] = "With --confirm, the data that the new server holds is replaced.",
        ["rejoin"] =
            "With --discard, the server's own transactions are removed; with --force, even if they cannot be saved.",
        ["build"] =
            "The standby's data is replaced; with '--force true', even if its own transactions cannot be saved.",
        ["reclone"] =
            "The server's data is replaced; with '--force true', even if its own transactions cannot be saved.",
        ["exports"] = "With --ack, the agent later deletes files that may hold the last copy of a row.",
        ["desired"] = "With '--acknowledgers 0' or '--when-too-few degrade', a later failover can lose commits.",
        ["skip-query"] = "The replica never gets that transaction, so its data differs from the primary's.",
        ["reset-replica"] = "The replica discards what it has received but not applied.",
        ["purge-binary-logs"] = "The purged logs are gone for replicas and for a point-in-time recovery.",
        ["gtid-errant-reset-master"] = "It deletes the instance's binary logs.",
        ["gtid-errant-inject-empty"] =
            "The errant rows are not copied, and Ham4Db no longer sees that the servers differ.",
        ["disable-semi-sync-master"] = "Commits then have no second copy, so a failover can lose them.",
        ["set-writeable"] = "With '--force true', two servers can accept writes, and only one history can be kept.",
        ["unfence-writes"] = "With '--force true', two servers can accept writes, and only one history can be kept.",
    };

    private static readonly Dictionary<string, string> Alternatives = new(StringComparer.Ordinal)
    {
        ["clusters"] = AskStatus,
        ["analysis"] = AskStatus,
        ["problems"] = AskStatus,
        ["detections"] = AskStatus,
        ["check"] = "'ham4db status' shows the present health.",
        ["desired"] = AskStatus,
        ["maintenance"] = "To take one server out, use 'ham4db downtime begin'.",
        ["maintenance begin"] = "To take one server out, use 'ham4db downtime begin'.",
        ["downtime"] = "To keep Ham4Db from changing a whole cluster, use 'ham4db pause'.",
        ["recoveries disable"] =
            "For a restore or an upgrade of a cluster with agents, use 'ham4db pause', which no restore undoes.",
        ["recover"] = "To force a failover, use 'ham4db failover', unless 'ham4db status' shows this command.",
        ["failover"] = "To replace a healthy primary without loss, use 'ham4db switchover'.",
        ["takeover"] = "Use 'ham4db switchover' instead.",
        ["candidates"] = "For a rule that does not expire, use 'ham4db place'.",
        ["candidates register"] = "For a rule that does not expire, use 'ham4db place'.",
        ["rejoin"] = "To replace the server's data, use 'ham4db rebuild'.",
        ["build"] = "Use 'ham4db rebuild' instead.",
        ["reclone"] = "Use 'ham4db rebuild' instead.",
        ["forget"] = "To remove a host that has joined, use 'ham4db hosts remove'.",
    };

    /// <summary>The commands that have a note.</summary>
    public static IEnumerable<string> Paths => Losses.Keys.Union(Alternatives.Keys, StringComparer.Ordinal);

    /// <summary>A command's notes, each a line.</summary>
    public static IEnumerable<string> Of(Command command)
    {
        var path = CommandHelp.PathOf(command);
        if (Losses.TryGetValue(path, out var loss))
        {
            yield return $"This can lose data. {loss}";
        }

        if (Alternatives.TryGetValue(path, out var alternative))
        {
            yield return alternative;
        }
    }
}
