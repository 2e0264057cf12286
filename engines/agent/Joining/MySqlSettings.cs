using System.Security.Cryptography;
using System.Text;
using Ham4Db.Agent.Elections;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;
using Ham4Db.Engines.Shared.Tls;

namespace Ham4Db.Agent.Joining;

/// <summary>A setting that a protected server needs.</summary>
/// <param name="Name">The option, which is also the name of the variable.</param>
/// <param name="Value">Its value.</param>
/// <param name="Use">How it takes effect.</param>
internal sealed record MySqlSetting(string Name, string Value, SettingUse Use);

internal enum SettingUse
{
    /// <summary>It can be set while the server runs.</summary>
    Online,

    /// <summary>It needs a restart.</summary>
    Restart,

    /// <summary>It matters only at the next start. While the server runs, the managers decide it.</summary>
    AtStart,
}

/// <summary>The settings of a protected MySQL or MariaDB server. docs/mysql.md gives the reason for each.</summary>
internal sealed class MySqlSettings(MySqlHost host, IReadOnlyDictionary<string, string> running, bool installs)
{
    // MySQL has no infinite timeout. This is its highest, 49 days.
    private const string Forever = "4294967295";

    private const string ListensEverywhere = "bind_address = *";

    /// <summary>Applications break on a new primary that differs in these.</summary>
    public static readonly string[] Inherited =
    [
        "sql_mode",
        "character_set_server",
        "collation_server",
        "time_zone",
        "tx_isolation",
        "transaction_isolation",
        "explicit_defaults_for_timestamp",
        "max_connections",
        "max_allowed_packet",
    ];

    private static readonly string[] Fixed = ["lower_case_table_names", "innodb_page_size"];

    public SharedSettings Shared =>
        new()
        {
            Inherited = { Inherited.Where(running.ContainsKey).ToDictionary(name => name, name => running[name]) },
            Fixed = { Fixed.Where(running.ContainsKey).ToDictionary(name => name, name => running[name]) },
        };

    public bool IsInstalled => running.GetValueOrDefault("ssl_cert") == Files.Certificate;

    /// <summary>Whether Ham4Db has set the server up, or is doing so, instead of adopting it.</summary>
    public bool IsOurs => installs || IsInstalled;

    public bool IsMariaDb => IsOfMariaDb(running);

    public Version Version => Version.Parse(running["version"].Split('-')[0]);

    /// <summary>The settings that the running server lacks.</summary>
    public IEnumerable<MySqlSetting> Missing =>
        All.Where(setting => setting.Use != SettingUse.AtStart && !IsInEffect(setting));

    private bool HasOldPlugins =>
        IsMariaDb
        || running.ContainsKey("rpl_semi_sync_master_enabled")
        || running.ContainsKey("rpl_semi_sync_slave_enabled");

    private string ReplicaSide => $"rpl_semi_sync_{(HasOldPlugins ? "slave" : "replica")}_enabled";

    private IEnumerable<MySqlSetting> All =>
        Common.Concat(IsMariaDb ? MariaDb : MySql).Concat(IsOurs ? Identity : Listening);

    // Tutorials open only the primary to other hosts.
    private IEnumerable<MySqlSetting> Listening =>
        running.GetValueOrDefault("bind_address") is "127.0.0.1" or "localhost" or "::1"
        || ForeignFiles.ReadUnlinked(host.OptionFile)?.Contains(ListensEverywhere, StringComparison.Ordinal) == true
            ? [new("bind_address", "*", SettingUse.Restart)]
            : [];

    private IEnumerable<MySqlSetting> Common =>
        [
            new("log_bin", "ON", SettingUse.Restart),
            new("sync_binlog", "1", SettingUse.Online),
            new("innodb_flush_log_at_trx_commit", "1", SettingUse.Online),
            new($"rpl_semi_sync_{(HasOldPlugins ? "master" : "source")}_wait_point", "AFTER_SYNC", SettingUse.Online),
            new($"rpl_semi_sync_{(HasOldPlugins ? "master" : "source")}_timeout", Forever, SettingUse.Online),
            new(
                $"rpl_semi_sync_{(HasOldPlugins ? "master_wait_no_slave" : "source_wait_no_replica")}",
                "ON",
                SettingUse.Online
            ),
            new(ReplicaSide, "ON", SettingUse.AtStart),
        ];

    private static IEnumerable<MySqlSetting> MariaDb =>
        [
            new("read_only", "ON", SettingUse.AtStart),
            new("log_slave_updates", "ON", SettingUse.Restart),
            new("gtid_strict_mode", "ON", SettingUse.Online),
            new("sync_master_info", "1", SettingUse.Online),
            new("sync_relay_log_info", "1", SettingUse.Online),
            new("slave_net_timeout", "4", SettingUse.AtStart),
            new("master_retry_count", "0", SettingUse.AtStart),
            new("rpl_semi_sync_slave_kill_conn_timeout", "1", SettingUse.Online),
            new("rpl_semi_sync_master_enabled", "OFF", SettingUse.AtStart),
            new("init_rpl_role", "MASTER", SettingUse.AtStart),
        ];

    private IEnumerable<MySqlSetting> MySql =>
        [
            new("super_read_only", "ON", SettingUse.AtStart),
            new("log_replica_updates", "ON", SettingUse.Restart),
            new("enforce_gtid_consistency", "ON", SettingUse.Restart),
            new("gtid_mode", "ON", SettingUse.Restart),
            new(
                "relay_log_recovery",
                "ON",
                File.Exists(Path.Combine(host.OptionFolder, ElectedMySql.InertFile))
                    ? SettingUse.AtStart
                    : SettingUse.Restart
            ),
            new("replica_preserve_commit_order", "ON", SettingUse.Restart),
            new("replica_net_timeout", "4", SettingUse.AtStart),
        ];

    // An existing cluster keeps these, because its replicas and applications rely on them.
    private IEnumerable<MySqlSetting> Identity =>
        [
            new(
                "server_id",
                $"{(BitConverter.ToUInt32(SHA256.HashData(Encoding.UTF8.GetBytes(host.Name))) % 2_000_000_000) + 2}",
                SettingUse.Restart
            ),
            new("report_host", host.Name, SettingUse.Restart),
            new("report_port", running["port"], SettingUse.Restart),
            new("bind_address", "*", SettingUse.Restart),
            new("binlog_format", "ROW", SettingUse.Restart),
            new("ssl_ca", Files.Authority, SettingUse.Restart),
            new("ssl_cert", Files.Certificate, SettingUse.Restart),
            new("ssl_key", Files.Key, SettingUse.Restart),
        ];

    private static HostFiles Files => new(AuthorityPin.HostFolder);

    /// <summary>Whether the running server has the plugin that copies MySQL.</summary>
    public bool CanCopy => IsMariaDb || running.ContainsKey("clone_valid_donor_list");

    /// <exception cref="ActionFailedException">The server has answered with a value that an option file cannot hold.</exception>
    public string ToOptionFile()
    {
        string[] plugins =
            IsMariaDb ? []
            : HasOldPlugins ? ["semisync_master", "semisync_slave", "mysql_clone"]
            : ["semisync_source", "semisync_replica", "mysql_clone"];
        IEnumerable<string> lines =
        [
            "# Written by Ham4Db, which replaces this file. Put your own settings in another one.",
            "[mysqld]",
            .. plugins.Select(plugin => $"plugin_load_add = {plugin}.so"),
            .. All.Select(LineOf),
            "",
        ];
        return string.Join('\n', lines);
    }

    public static bool IsOfMariaDb(IReadOnlyDictionary<string, string> variables) =>
        variables["version"].Contains("MariaDB", StringComparison.Ordinal);

    /// <summary>The option file of a server that may acknowledge the commits of only some primaries.</summary>
    public string ToPlacementFile() =>
        $"# Written by Ham4Db. The managers decide whether this server acknowledges commits.\n[mysqld]\nloose_{ReplicaSide} = OFF\n";

    public bool CanSetOnline(MySqlSetting setting) =>
        setting.Use == SettingUse.Online && running.ContainsKey(setting.Name);

    // Another name would hide the logs that replicas still read.
    private string BinaryLogName()
    {
        var path = running.GetValueOrDefault("log_bin_basename", "");
        var isInDataFolder = Path.GetDirectoryName(path) == running.GetValueOrDefault("datadir")?.TrimEnd('/');
        var name = isInDataFolder ? Path.GetFileName(path) : path;
        return name.Length > 0 ? name : "binlog";
    }

    // Programs that run as root read the option files too, such as debian-start.
    private string LineOf(MySqlSetting setting)
    {
        var value = setting.Name == "log_bin" ? BinaryLogName() : setting.Value;
        return value == "*" || ForeignText.IsWord(value)
            ? $"{setting.Name} = {value}"
            : throw new ActionFailedException(
                $"The server's {setting.Name} is too long or has special characters, so Ham4Db does not write it to an option file."
            );
    }

    private bool IsInEffect(MySqlSetting setting) =>
        string.Equals(running.GetValueOrDefault(setting.Name), setting.Value, StringComparison.OrdinalIgnoreCase);
}
