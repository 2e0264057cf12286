using System.Diagnostics;
using Ham4Db.Core.Model;

namespace Ham4Db.ElectionServers.PostgreSql;

// This part makes the server a primary.
public sealed partial class PostgreSqlMember
{
    private const int PromotionTimeoutSeconds = 60;

    private static readonly TimeSpan SegmentPatience = TimeSpan.FromSeconds(3);

    // The place that the standbys must have before the primary opens.
    private WalPlace? _proof;

    // When the wait for that place began; null once it has led to a new segment.
    private long? _awaitedSince;

    /// <inheritdoc/>
    public async Task LeadAsync(TermRecord record)
    {
        var state = await ReadStateAsync();
        var isOpen = state is { Leads: not null, IsOpen: true };
        _proof = null;
        _notes.NotePrimarysSlots();
        await ConfigureAsync(LeadingSettings(record, isOpen));

        // A sender that has not reloaded yet would still count a standby of the last term.
        var earlier = $"""
            FROM pg_stat_replication
            WHERE application_name LIKE 'ham4db\_%' AND application_name NOT LIKE 'ham4db\_{record.Term}\_%'
            """;
        var cut = await _session.QueryAsync($"SELECT pid, pg_terminate_backend(pid) {earlier}");
        var ids = string.Join(',', ["0", .. cut.Select(sender => sender.First)]);
        await _session.UntilAsync($"SELECT count(*) = 0 {earlier} AND pid IN ({ids})", options.TimeoutSeconds);
        if (state.IsStandby)
        {
            await _session.ExecuteAsync("SELECT pg_promote(wait => false) WHERE pg_is_in_recovery()");
            await _session.UntilAsync("SELECT NOT pg_is_in_recovery()", PromotionTimeoutSeconds);
        }

        var timelines = Timelines.Read(dataFolder);
        if (state.Term < record.Term)
        {
            await WriteMarkerAsync(record.Term, timelines.Newest);
        }

        await ConfigureAsync(AdmittingSettings(record, isOpen));
    }

    /// <inheritdoc/>
    public async Task<bool> IsReplicatedAsync(TermRecord record)
    {
        if (_proof is null)
        {
            var state = await ReadStateAsync();
            _proof = new(state.Timelines.Newest, state.Applied);
            _awaitedSince = Stopwatch.GetTimestamp();
        }

        var holders = await _session.QueryRowAsync(
            $"""
            SELECT count(DISTINCT application_name) AS n FROM pg_stat_replication
            WHERE application_name = ANY (ARRAY['{string.Join(
                "','",
                AcknowledgerNames(record)
            )}']) AND flush_lsn - '0/0' >= {_proof.Value.Lsn}
            """
        );
        var isReplicated = holders.Number("n") >= record.Rules.Acknowledgments;
        if (!isReplicated && _awaitedSince is { } since && Stopwatch.GetElapsedTime(since) >= SegmentPatience)
        {
            _awaitedSince = null;
            await BeginSegmentAsync();
        }

        return isReplicated;
    }

    /// <inheritdoc/>
    public Task OpenAsync(TermRecord record)
    {
        _notes.NoteOpened(_proof!.Value);
        return ConfigureAsync(new(AdmittingSettings(record, isOpen: true)) { ["ham4db.opened"] = "on" });
    }

    /// <summary>Lets commits wait for nobody. Unlike a shutdown, that can be undone without an error for any client.</summary>
    public Task PauseAsync(TermRecord record)
    {
        _proof = null;
        var settings = AdmittingSettings(record, isOpen: true);
        settings["synchronous_standby_names"] = TermSettings.Nobody;
        return ConfigureAsync(settings);
    }

    private static string LinkName(TermRecord record, string member)
    {
        var place = record.Rules.Members.TakeWhile(other => other.Name != member).Count();
        return TermLinkNames.Of(record.Term, place, member);
    }

    // A joined host's standby is named after the host.
    private static string OrdinaryName(TermRecord record, string member)
    {
        var (own, members) = (record.Rules.Find(member)!, record.Rules.Members);
        var name = members.Count(other => other.Host == own.Host) == 1 ? own.Host : $"{own.Host}_{own.Port}";
        return string.Concat(name.Take(63).Where(letter => letter is not ('"' or '\\' or '\'')));
    }

    private static IEnumerable<string> AcknowledgerNames(TermRecord record) =>
        record.Rules.AcknowledgersOf(record.Primary).Select(member => LinkName(record, member));

    private static Dictionary<string, string> LeadingSettings(TermRecord record, bool isOpen)
    {
        Dictionary<string, string> settings = new() { ["ham4db.leads"] = $"{record.Term}" };
        if (isOpen)
        {
            var names = string.Join(", ", AcknowledgerNames(record));
            settings["synchronous_standby_names"] = $"ANY {record.Rules.Acknowledgments} ({names})";
            settings["default_transaction_read_only"] = "off";
        }

        return settings;
    }

    // Followers read these, because that needs no privileges.
    private Dictionary<string, string> AdmittingSettings(TermRecord record, bool isOpen) =>
        new(LeadingSettings(record, isOpen))
        {
            ["ham4db.admits"] = $"{record.Term}",
            ["ham4db.timelines"] = Timelines.Read(dataFolder).ToString(),
        };

    // A standby with a partial record streams only from the next segment, which a closed primary would never reach.
    private async Task BeginSegmentAsync()
    {
        await _session.ExecuteAsync("SELECT pg_switch_wal()::text");
        await _session.ExecuteAsync("SELECT txid_current()::text");
    }

    // Only a transaction with an ID flushes its WAL when it commits.
    private async Task WriteMarkerAsync(long term, long timeline)
    {
        await _session.ExecuteAsync(
            $"SELECT pg_replication_origin_create({Origin})::text WHERE pg_replication_origin_oid({Origin}) IS NULL"
        );
        await _session.ExecuteAsync(
            $"SELECT pg_replication_origin_advance({Origin}, '{term:X}/{timeline:X}')::text, txid_current()::text"
        );
    }
}
