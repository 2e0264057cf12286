using System.Globalization;
using Ham4Db.Core.Model;
using Ham4Db.Engines.MySql.Connections;

namespace Ham4Db.Engines.MySql.Probing;

/// <summary>Reads the options of a channel that SHOW REPLICA STATUS leaves out.</summary>
internal static class ChannelOptionReader
{
    /// <summary>The options of the receivers.</summary>
    public const string Receivers =
        "SELECT Channel_name, Heartbeat, Master_compression_algorithm, Master_zstd_compression_level, Gtid_only FROM mysql.slave_master_info";

    /// <summary>The options of the appliers.</summary>
    public const string Appliers =
        "SELECT Channel_name, Privilege_checks_username, Privilege_checks_hostname, Require_row_format, Require_table_primary_key_check FROM mysql.slave_relay_log_info";

    /// <summary>Matches the threads of an applier. They run as the PRIVILEGE_CHECKS_USER, so only their state tells.</summary>
    public const string IsApplierThread =
        "(STATE LIKE '%has read all relay log%' OR STATE = 'Waiting for an event from Coordinator' OR STATE LIKE 'Waiting for dependent transaction%' OR STATE LIKE 'Waiting for % workers to %')";

    /// <summary>The accounts of the appliers, for a manager that may not read <see cref="Appliers"/>.</summary>
    public const string ApplierAccounts =
        $"SELECT DISTINCT USER, HOST FROM information_schema.PROCESSLIST WHERE {IsApplierThread}";

    /// <summary>The options of a MySQL channel; null if none could be read.</summary>
    public static ChannelOptions? Read(string channel, IReadOnlyDictionary<Question, ResultTable> answers)
    {
        var receiver = RowOf(answers.GetValueOrDefault(Question.ReceiverOptions), channel);
        var applier = RowOf(answers.GetValueOrDefault(Question.ApplierOptions), channel);
        var (user, host) = applier is null
            ? OnlyAccount(answers.GetValueOrDefault(Question.ApplierAccounts))
            : (applier("Privilege_checks_username") ?? "", applier("Privilege_checks_hostname"));
        var options = new ChannelOptions
        {
            HeartbeatSeconds = Seconds(receiver?.Invoke("Heartbeat")),
            Compression = receiver?.Invoke("Master_compression_algorithm"),
            ZstdLevel = ServerValues.ParseNumber(receiver?.Invoke("Master_zstd_compression_level")),
            IsGtidOnly = Flag(receiver?.Invoke("Gtid_only")),
            RequiresRowFormat = Flag(applier?.Invoke("Require_row_format")),
            PrimaryKeyCheck = applier?.Invoke("Require_table_primary_key_check"),
            ApplierUser = user,
            ApplierHost = host,
        };
        return options == new ChannelOptions() ? null : options;
    }

    /// <summary>A number of seconds; null if the text is none.</summary>
    public static decimal? Seconds(string? text) =>
        decimal.TryParse(text, NumberStyles.Number, CultureInfo.InvariantCulture, out var seconds) ? seconds : null;

    private static bool? Flag(string? text) => text is null ? null : text is "1" or "True";

    private static (string? User, string? Host) OnlyAccount(ResultTable? accounts) =>
        accounts switch
        {
            not { Count: 1 } => (null, null),
            _ when accounts.Find(0, "USER") == "system user" => ("", null),
            _ => (accounts.Find(0, "USER"), accounts.Find(0, "HOST")),
        };

    private static Func<string, string?>? RowOf(ResultTable? table, string channel)
    {
        var row = Enumerable
            .Range(0, table?.Count ?? 0)
            .FirstOrDefault(index => table!.Find(index, "Channel_name") == channel, -1);
        return row < 0 ? null : column => table!.Find(row, column);
    }
}
