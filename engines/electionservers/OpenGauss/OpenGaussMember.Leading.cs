using Ham4Db.Core.Model;
using Ham4Db.ElectionServers.PostgreSql;

namespace Ham4Db.ElectionServers.OpenGauss;

// This part makes the server a primary. A standby's name cannot change without a restart, so commits wait for a name
// only once a link of this term has it.
public sealed partial class OpenGaussMember
{
    private const int PromotionTimeoutSeconds = 60;
    private const string SenderPrefix = "WalSender to Standby[";
    private const string Senders = $"FROM pg_stat_replication WHERE application_name LIKE '{SenderPrefix}%'";

    // The position that the standbys must have before the primary opens.
    private long? _proof;

    /// <inheritdoc/>
    public async Task LeadAsync(TermRecord record)
    {
        var server = await ReadStateAsync();
        _proof = null;
        _knownProcess = null;
        if (server.Admits(record))
        {
            return;
        }

        if (server.IsRecovering)
        {
            files.ForgetFormerChoices();
        }

        var settings = LeadingSettings(record, server.IsOpen);
        await ConfigureAsync(settings);
        var since = (await _session.QueryRowAsync("SELECT clock_timestamp()::text")).First;
        await CutLinksAsync();
        if (server.IsRecovering)
        {
            _lockedProcess = null;
            await promoteAsync(record.Term);
            await _session.UntilAsync(
                "SELECT (local_role = 'Primary' AND NOT pg_is_in_recovery())::int::text FROM pg_stat_get_stream_replications()",
                PromotionTimeoutSeconds
            );
            files.HoldNextStart();
        }

        await WriteMarkerAsync(record.Term);
        await ConfigureAsync(AdmittingSettings(record, since, server.IsOpen, names: []));
    }

    /// <inheritdoc/>
    public async Task<bool> IsReplicatedAsync(TermRecord record)
    {
        var server = await ReadStateAsync();
        _proof ??= server.Lsn;
        var holders = (await ReadLinksAsync(record, server)).Where(link => link.Flushed >= _proof);
        return holders.Count() >= record.Rules.Acknowledgments;
    }

    /// <inheritdoc/>
    public async Task OpenAsync(TermRecord record)
    {
        var server = await ReadStateAsync();
        files.Notes.NoteOpened(OpenGaussFiles.PlaceOf(_proof!.Value));
        await ConfigureAsync(
            AdmittingSettings(record, server.Since, isOpen: true, await FindNamesAsync(record, server))
        );
    }

    /// <summary>Lets commits wait for nobody. Unlike a shutdown, that can be undone without an error for any client.</summary>
    public async Task PauseAsync(TermRecord record)
    {
        _proof = null;
        var server = await ReadStateAsync();
        var settings = AdmittingSettings(record, server.Since, isOpen: true, names: []);
        settings["ham4db.opened"] = "";
        await ConfigureAsync(settings);
    }

    private static Dictionary<string, string> LeadingSettings(TermRecord record, bool isOpen)
    {
        Dictionary<string, string> settings = new() { ["ham4db.leads"] = $"{record.Term}" };
        settings[isOpen ? "ham4db.opened" : "default_transaction_read_only"] = "on";
        return settings;
    }

    // The list needs as many names as a commit needs acknowledgments.
    private static Dictionary<string, string> AdmittingSettings(
        TermRecord record,
        string since,
        bool isOpen,
        List<string> names
    )
    {
        var count = record.Rules.Acknowledgments;
        var vacant = Enumerable.Range(1, Math.Max(0, count - names.Count)).Select(n => $"{TermSettings.Nobody}{n}");
        var list = names.Select(name => $"\"{name}\"").Concat(vacant);
        return new(LeadingSettings(record, isOpen))
        {
            ["repl_uuid"] = OpenGaussFiles.KeyOf(record),
            ["ham4db.since"] = since,
            ["synchronous_standby_names"] = $"ANY {count} ({string.Join(", ", list)})",
        };
    }

    private static List<string> NamesOf(State server) =>
        [
            .. StandbyNames
                .Parse(server.Names)
                .Names.Where(name => !name.StartsWith(TermSettings.Nobody, StringComparison.Ordinal)),
        ];

    private async Task<List<string>> FindNamesAsync(TermRecord record, State server) =>
        [.. NamesOf(server).Union((await ReadLinksAsync(record, server)).Select(link => link.Name))];

    private async Task NameNewcomersAsync(TermRecord record, State server)
    {
        var names = await FindNamesAsync(record, server);
        if (names.Count > NamesOf(server).Count)
        {
            await ConfigureAsync(AdmittingSettings(record, server.Since, isOpen: true, names));
        }
    }

    // A connection from before the change of the key can still log in with the old one.
    private async Task<List<(string Name, long Flushed)>> ReadLinksAsync(TermRecord record, State server)
    {
        if (!server.Admits(record))
        {
            return [];
        }

        var since = $"'{server.Since.Replace("'", "")}'::timestamptz";
        var senders = await _session.QueryAsync(
            $"""
            SELECT application_name, host(client_addr) AS address, receiver_flush_location::text AS flushed
            {Senders} AND (backend_start > {since} OR clock_timestamp() < {since})
            """
        );
        var hosts = record.Rules.AcknowledgersOf(record.Primary).Select(name => record.Rules.Find(name)!.Host);
        return
        [
            .. senders
                .Where(sender => hosts.Contains(sender["address"]))
                .DistinctBy(sender => sender["address"])
                .Select(sender =>
                    (sender.First[SenderPrefix.Length..].TrimEnd(']'), ReplicationChannel.ParseLsn(sender["flushed"]))
                ),
        ];
    }

    // A sender that has not reloaded yet would still release commits.
    private async Task CutLinksAsync()
    {
        var cut = await _session.QueryAsync($"SELECT pid::text, pg_terminate_backend(pid)::text {Senders}");
        var ids = string.Join(',', ["0", .. cut.Select(sender => sender.First)]);
        await _session.UntilAsync(
            $"SELECT (count(*) = 0)::int::text {Senders} AND pid IN ({ids})",
            options.TimeoutSeconds
        );
    }

    // A primary reads the file when it is asked for its term. A copy must not take the file along.
    private async Task WriteMarkerAsync(long term)
    {
        files.RequestTerm(term);
        await _session.ExecuteAsync("SELECT term FROM pg_last_xlog_replay_location()");
        await _session.ExecuteAsync("SELECT gs_write_term_log()::text");
        files.ForgetRequestedTerm();
    }
}
