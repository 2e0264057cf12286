using System.Globalization;
using Ham4Db.Core.Gtid;
using Ham4Db.Core.Model;
using Ham4Db.Engines.PostgreSql.Connections;

namespace Ham4Db.Engines.PostgreSql.Probing;

/// <summary>The answer to <see cref="ProbeStatements.Server"/>, by name.</summary>
/// <param name="row">The answer.</param>
/// <param name="lastSender">The server that this standby streamed from when it was last seen streaming.</param>
internal sealed class ServerFacts(string?[] row, InstanceKey? lastSender = null)
{
    public string Version => Text(0);
    public string VersionComment => Text(1);
    public string SystemIdentifier => Text(2);
    public bool IsInRecovery => Text(3) is "true" or "t";
    public bool IsDefaultReadOnly => Text(4) == "on";
    public DateTimeOffset? StartedAt => Moment(5);
    public long UptimeSeconds => Number(6) ?? 0;

    /// <summary>Up to where a primary's log is on disk.</summary>
    public ulong Flushed => Position(7);

    /// <summary>The timeline that a primary writes; 0 on a standby.</summary>
    public uint WrittenTimeline =>
        uint.TryParse(Text(8), NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var timeline)
            ? timeline
            : 0;

    /// <summary>Up to where a standby has received since it last began to; may be before <see cref="Replayed"/>.</summary>
    public ulong Received => Position(9);

    /// <summary>Up to where a standby has replayed.</summary>
    public ulong Replayed => Position(10);

    public long? SecondsSinceReplayedCommit => Number(11);
    public bool IsReplayPaused => Text(12) is "true" or "t";

    /// <summary>The server that this standby streams from, or last did; null if unknown.</summary>
    public InstanceKey? Sender =>
        Number(28) is { } port ? new InstanceKey(DatabaseEngine.PostgreSql, Text(27), (int)port) : lastSender;

    /// <summary>The setting. Of several hosts, the one that the standby really uses comes first.</summary>
    public ConnInfo PrimaryConnInfo => ConnInfo.Parse(Text(13)).Preferring(Sender);

    /// <summary>The receiver streams, whatever the setting says by now.</summary>
    public bool IsStreaming => Text(29) == "streaming";

    /// <summary>The server that the standby streams from, or else the one that it is set to.</summary>
    public InstanceKey Source =>
        IsStreaming && Sender is { } sender && !PrimaryConnInfo.Names(sender) ? sender : PrimaryConnInfo.Source;

    /// <summary>What the startup process of a standby is doing.</summary>
    public StartupState Startup => StartupStates.Of(Text(30));

    /// <summary>
    /// Why replay must not be resumed; empty if it may be. A requested pause lies between two records. The pause for a
    /// setting that is too low lies within a record that has already advanced the minimum recovery point.
    /// </summary>
    public string ReplayError =>
        Startup == StartupState.Paused && Text(31) is { Length: > 0 } settings
            ? $"One of these settings is lower than on the primary: {settings}. Raise it and restart the standby, which would shut down if its replay were resumed."
            : "";

    public string PrimarySlotName => Text(14);

    /// <summary>The slot that a standby streams through; a primary keeps the setting of its days as one.</summary>
    public string SlotName => IsInRecovery ? PrimarySlotName : "";

    public long ApplyDelaySeconds => (Number(15) ?? 0) / 1000;

    /// <summary>The operator's value, also while a fence replaces it.</summary>
    public string SynchronousStandbyNames => FencedStandbyNames.Without(Text(16));

    public bool AreCommitsBlocked => FencedStandbyNames.IsIn(Text(16));
    public string SynchronousCommit => Text(17);

    /// <summary>A role or a database has its own synchronous_commit, with which its commits wait for no standby.</summary>
    public bool HasAsynchronousWriters => Text(26) is "true" or "t";

    /// <summary>The lowest transaction ID among the commits that wait for a standby; null for none.</summary>
    public string? WaitingCommit => Text(32) is { Length: > 0 } id ? id : null;

    public Dictionary<string, int> StandbyLimits =>
        Text(33)
            .Split(',', StringSplitOptions.RemoveEmptyEntries)
            .Select(setting => setting.Split('='))
            .ToDictionary(pair => pair[0], pair => int.Parse(pair[1], CultureInfo.InvariantCulture));

    public bool FollowsLatestTimeline => Text(34) == "latest";

    public bool AllowsAlterSystem => Text(35) != "off";

    /// <summary>Empty if the account may not read the setting.</summary>
    public string DataDirectory => Text(36);

    public string ClusterName => Text(18);

    /// <summary>The name under which it shows itself at a source.</summary>
    public string StandbyName =>
        PrimaryConnInfo.ApplicationName is { Length: > 0 } given ? given
        : ClusterName.Length > 0 ? ClusterName
        : "walreceiver";

    public long SegmentSize => Number(19) ?? (16 << 20);

    /// <summary>Whether a standby also takes its log from an archive, which goes on when its receiver is stopped.</summary>
    public bool HasArchive => RestoreCommand.Length > 0;

    public string RestoreCommand => Text(20);

    /// <summary>The server's clock.</summary>
    public long UnixTime => (StartedAt?.ToUnixTimeSeconds() ?? 0) + UptimeSeconds;

    /// <summary>The number after the newest transaction whose end a standby has replayed.</summary>
    public long? ReplayedXid => Number(21);

    /// <summary>When the transaction ended that a standby replayed last, by its primary's clock; null where it has replayed none since it started.</summary>
    public DateTimeOffset? ReplayedAt => Moment(22);

    /// <summary>The first free number of a transaction at the latest checkpoint.</summary>
    public long? CheckpointXid =>
        Text(23).Split(':') is [var epoch, var number]
        && uint.TryParse(epoch, NumberStyles.None, CultureInfo.InvariantCulture, out var high)
        && uint.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var low)
            ? ((long)high << 32) | low
            : null;

    /// <summary>Where the log goes on after the latest checkpoint.</summary>
    public ulong CheckpointPosition => Position(24);

    /// <summary>The timeline of the latest checkpoint: after a promotion, that of before until there has been another.</summary>
    public long? CheckpointTimeline => Number(25);

    private string Text(int column) => row[column] ?? "";

    private DateTimeOffset? Moment(int column) =>
        DateTimeOffset.TryParse(
            Text(column),
            CultureInfo.InvariantCulture,
            DateTimeStyles.AdjustToUniversal,
            out var at
        )
            ? at
            : null;

    private long? Number(int column) =>
        long.TryParse(row[column], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number)
            ? number
            : null;

    private ulong Position(int column) => WalSet.PositionOf(row[column]);
}
