namespace Ham4Db.Faults.Tests.Drawing;

/// <summary>Says in words what a round is.</summary>
internal static class RoundStory
{
    public static string Name(LabEngine engine) =>
        engine switch
        {
            LabEngine.MariaDb => "mariadb",
            LabEngine.MySql => "mysql",
            _ => "postgresql",
        };

    /// <summary>One line: the engine, how many servers, what happens to them.</summary>
    public static string Summary(Round round) =>
        $"{Name(round.Engine), -10} {round.SourceOf.Count} servers, {Text(round.Settings.Waiting)}{string.Concat(round.Strangers.Select(s => $", a stranger ({s.Kind})"))}: {string.Join("; ", round.Faults.Select(Text))}";

    public static IEnumerable<string> Lines(Round round)
    {
        var settings = round.Settings;
        yield return $"Round {round.Seed}: {Name(round.Engine)}, {round.SourceOf.Count} servers: {string.Join(", ", round.SourceOf.Select((source, i) => source < 0 ? $"{i + 1} is the primary" : $"{i + 1} below {source + 1}"))}.";
        yield return $"Commits are {Text(settings.Waiting)}; the disk has {Text(settings.Syncing)} when the power fails.";
        if (round.Engine != LabEngine.PostgreSql)
        {
            yield return $"Replicas use {Text(settings.Positioning)} and {Math.Max(1, settings.Appliers)} applying thread(s).";
        }
        if (settings.FirstPrimaryStartsWritable)
        {
            yield return "The first primary takes writes whenever it starts.";
        }
        if (settings.HasAgents)
        {
            yield return "An agent is beside each server.";
        }
        if (settings.HasJob)
        {
            yield return "A job of the database's scheduler writes each second.";
        }
        if (settings.HasOpenSession)
        {
            yield return "An administrator's session stays open on the first primary.";
        }
        foreach (var stranger in round.Strangers)
        {
            yield return $"Server {stranger.Server + 1} is {Text(stranger.Kind)}{(stranger.Seconds > 0 ? $" by {stranger.Seconds} s" : "")}.";
        }
        yield return Text(round.Placement);
        if (round.Traits.Count > 0)
        {
            yield return $"Traits: {string.Join(", ", round.Traits)}.";
        }
        yield return $"The manager{(settings.UsesDefaults ? " uses its defaults" : "")}: HangToleranceMilliseconds {settings.ToleranceMilliseconds}, DataLossPolicy {settings.LossPolicy}, RecoveryPeriodBlockSeconds {settings.BlockSeconds}, RecoverNonWriteableMaster {(settings.MakesPrimaryWritable ? "true" : "false")}, InstancePollSeconds {settings.PollSeconds}.";
        yield return $"Then: {string.Join("; ", round.Faults.Select(Text))}.";
    }

    public static string Text(Fault fault)
    {
        var whom = fault.Target == FaultTarget.Primary ? "the primary" : "a replica";
        var what = fault.Kind switch
        {
            FaultKind.Kill => $"{whom} is killed",
            FaultKind.Hang => $"{whom} hangs",
            FaultKind.PowerCut => $"{whom} loses its power",
            FaultKind.OldCopy => $"{whom} is killed and restored from a copy {fault.StateAgeMilliseconds} ms old",
            FaultKind.Slow => $"{whom} gets slow",
            FaultKind.NoConnections => $"{whom} has no connections left",
            FaultKind.FullDisk => $"{whom} has a full disk",
            FaultKind.CableCut => $"the cable of {whom} is cut",
            FaultKind.ManagerCutOff => $"{whom} is cut off from the manager and its clients",
            FaultKind.ReplicaCutOff => $"{whom} is cut off from one replica",
            FaultKind.ManagerKill => "the manager is killed",
            FaultKind.AgentKill => $"the agent of {whom} is killed",
            FaultKind.Partition => $"side {string.Join(" and ", fault.Sides!)} is cut off ({fault.Mode})",
            FaultKind.Pause => $"{whom} is paused",
            FaultKind.Restart when fault.Drift != Drift.None => $"{whom} restarts with drift ({fault.Drift})",
            FaultKind.ChangedAccount => $"{whom} has an outdated password",
            FaultKind.Restart => $"{whom} is shut down",
            FaultKind.StoreLoss => "the store is killed",
            FaultKind.ClockStep => $"the manager's clock is set by {fault.StepSeconds} s",
            FaultKind.ManagerRestore => "failover, switchover back, and the manager's data directory is restored",
            FaultKind.SqlFailback => "failover, and an operator fails back with SQL",
            _ => "a takeover is asked for",
        };
        var when = fault.AfterMilliseconds > 0 ? $"after {fault.AfterMilliseconds} ms " : "";
        return when
            + what
            + (
                fault.Kind
                    is FaultKind.Takeover
                        or FaultKind.ClockStep
                        or FaultKind.ManagerRestore
                        or FaultKind.SqlFailback
                        or FaultKind.ChangedAccount
                    ? ""
                : fault.BackAfterMilliseconds is { } back ? $", back after {back} ms"
                : ", for good"
            );
    }

    private static string Text(Placement placement)
    {
        var store = placement.Store is { } side ? $"the store on side {side}" : "no shared store";
        var neighbors = placement.Neighbors > 0 ? $", {placement.Neighbors} more cluster(s)" : "";
        return $"Servers are on sides {string.Join(' ', placement.Servers)}, managers on {string.Join(' ', placement.Managers)}, {store}{neighbors}.";
    }

    private static string Text(Waiting waiting) =>
        waiting switch
        {
            Waiting.Nobody => "asynchronous",
            Waiting.OneReplica => "semi-synchronous",
            _ => "semi-synchronous for a second",
        };

    private static string Text(Syncing syncing) =>
        syncing switch
        {
            Syncing.Everything => "every commit",
            Syncing.NotTheBinaryLog => "all but the end of the binary log",
            _ => "an older state",
        };

    private static string Text(Positioning positioning) =>
        positioning switch
        {
            Positioning.Gtid => "GTIDs",
            Positioning.OwnDomains => "GTIDs with a domain for each server",
            Positioning.CurrentPosition => "GTIDs (current_pos)",
            _ => "file and position",
        };

    private static string Text(StrangerKind kind) =>
        kind switch
        {
            StrangerKind.Delayed => "delayed",
            StrangerKind.Filtered => "without one of the tables",
            StrangerKind.Broken => "broken: its applier has stopped",
            StrangerKind.NotReceiving => "not receiving",
            StrangerKind.Locked => "locked by a report",
            StrangerKind.Flushed => "ahead by a FLUSH of its own",
            _ => "as it is to be, and somebody else's database subscribes to the primary",
        };
}
