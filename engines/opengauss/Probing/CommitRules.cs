using Ham4Db.Agent.Protocol;
using Ham4Db.Core.Model;

namespace Ham4Db.Engines.OpenGauss.Probing;

/// <summary>What a server's settings mean for its commits. An older agent reports none, and the defaults are assumed.</summary>
internal sealed class CommitRules(CommitSettings? settings)
{
    /// <summary>No commit waits for the standbys in synchronous_standby_names.</summary>
    public bool SkipsStandbys => IsLocal(Read("synchronous_commit")) || Read("enable_stream_replication") == "off";

    /// <summary>Some commits succeed without a standby.</summary>
    public bool GoesOnAlone => Read("most_available_sync") == "on" || Overrides.Any(IsLocal);

    /// <summary>A standby has a commit on its disk before the client learns of it.</summary>
    public bool IsLossless =>
        !Overrides.Append(Read("synchronous_commit")).Any(level => level is "remote_write" or "remote_receive");

    private IEnumerable<string> Overrides => settings?.Overrides ?? [];

    // The double-write file replaces full-page writes, but is used only with incremental checkpoints.
    private bool RepairsTornPages =>
        Read("full_page_writes") != "off"
        || (Read("enable_double_write") == "on" && Read("enable_incremental_checkpoint") == "on");

    /// <summary>The settings with which a crash or a failover loses commits.</summary>
    public IEnumerable<SettingRisk> FindRisks(bool namesStandbys)
    {
        if (Read("fsync") == "off")
        {
            yield return new(
                "fsync",
                "off",
                "A crash of the machine loses rows that were acknowledged, and can leave the data damaged.",
                "fsync=on"
            );
        }

        if (!RepairsTornPages)
        {
            yield return new(
                "full_page_writes",
                "off",
                "A crash of the machine can leave torn pages, which cannot be repaired.",
                "full_page_writes=on"
            );
        }

        if (namesStandbys && Read("synchronous_commit") is var level && IsLocal(level))
        {
            yield return new(
                "synchronous_commit",
                level,
                "synchronous_standby_names is set and commits do not wait for it: a failover can lose acknowledged rows.",
                "synchronous_commit=on"
            );
        }
    }

    private static bool IsLocal(string level) => level is "off" or "local" or "false" or "no" or "0";

    private string Read(string name) => settings?.Values.GetValueOrDefault(name) ?? "";
}
