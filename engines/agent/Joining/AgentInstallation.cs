using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Nodes;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Elections;
using Ham4Db.Agent.PostgreSql;
using Ham4Db.Engines.Shared.Joining;
using Ham4Db.Engines.Shared.Tls;

namespace Ham4Db.Agent.Joining;

/// <summary>The configuration and the systemd units with which the agent runs beside a server.</summary>
internal sealed class AgentInstallation(LocalServer server, string name, string user, string group)
{
    private const string Units = "/etc/systemd/system";
    private const string BootUnit = "ham4db-agent-boot.service";
    private const string StartUnit = "ham4db-agent-start.service";
    private const string StopUnit = "ham4db-agent-stop.service";
    private const int HeartbeatSeconds = 5;
    private const string Sample = "/usr/share/ham4db-agent/agent.json";
    private const string Unit = "ham4db-agent.service";
    private const int AgentPort = 15000;

    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(30);

    private static readonly string[] OpenGaussVariables =
    [
        "GAUSSHOME",
        "GPHOME",
        "GAUSSLOG",
        "GAUSS_ENV",
        "GS_CLUSTER_NAME",
        "LD_LIBRARY_PATH",
        "PATH",
        "PGHOST",
    ];

    private readonly HostFiles _files = new(AuthorityPin.HostFolder);

    private static string Program => Environment.ProcessPath!;

    private string? OptionFolder => OptionFolders.Choose(server.Product);

    /// <summary>What a host that joined with an earlier release must do before its agent can vote; null for nothing.</summary>
    public static string? FindMissingGuard(bool isMySql)
    {
        var lacksGuard = isMySql
            ? !File.Exists($"{Units}/{StopUnit}")
            : File.Exists($"{Units}/{BootUnit}") && !File.Exists($"{Units}/{StartUnit}");
        return lacksGuard ? "Run 'ham4db-agent refresh' on its host." : null;
    }

    /// <returns>Null if there is none but the package's sample.</returns>
    public static async Task<JsonObject?> ReadConfigurationAsync()
    {
        var text = await SystemSetup.ReadAsync(AgentOptionsReader.DefaultFile);
        if (text is null || text == await SystemSetup.ReadAsync(Sample))
        {
            return null;
        }

        try
        {
            return JsonNode.Parse(
                    text,
                    documentOptions: new() { CommentHandling = JsonCommentHandling.Skip, AllowTrailingCommas = true }
                ) as JsonObject
                ?? [];
        }
        catch (JsonException)
        {
            return [];
        }
    }

    /// <exception cref="JoinException">The agent could not manage this server.</exception>
    public async Task CheckAsync()
    {
        if (user == "root")
        {
            throw new JoinException(
                "The server runs as root, and the agent would too. Run the server under an account of its own."
            );
        }

        // The server's account chooses both paths, and they become part of units.
        if (!ForeignText.IsQuotable(server.DataFolder))
        {
            throw new JoinException(
                "The path of the server's data directory has a control character, a quote, '\\' or '%'. Rename it."
            );
        }

        if (!ForeignText.IsWord(server.Socket))
        {
            throw new JoinException("The path of the server's socket has special characters. Choose another one.");
        }

        if (!server.IsMySql)
        {
            return;
        }

        var hasOwnFile = Array.Exists(server.ReadProcessFile("cmdline"), word =>
            word.StartsWith("--defaults-", StringComparison.Ordinal) || word == "--no-defaults"
        );
        if (OptionFolder is null || hasOwnFile)
        {
            throw new JoinException(
                "The server does not read the option files of its package, so Ham4Db cannot add settings. Follow the manual setup."
            );
        }

        await new MandatoryAccess(server, WorkFolder).CheckAsync();
    }

    /// <summary>Writes the configuration and the units, and starts the agent with them.</summary>
    /// <param name="hostToken">The host's token.</param>
    /// <param name="isChanged">Something else has changed that requires a restart of the agent.</param>
    /// <returns>Whether anything has changed.</returns>
    public async Task<bool> StartAsync(string hostToken, bool isChanged)
    {
        if (server.IsMySql)
        {
            await PrepareServerAsync();
        }

        isChanged |= await WriteAsync(hostToken);
        await SystemSetup.StartAsync(Unit, restarts: isChanged);
        await AwaitAgentAsync();
        return isChanged;
    }

    private static async Task AwaitAgentAsync()
    {
        using var limit = new CancellationTokenSource(StartTimeout, TimeProvider.System);
        while (!limit.IsCancellationRequested)
        {
            using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            try
            {
                await socket.ConnectAsync(IPAddress.Loopback, AgentPort);
                return;
            }
            catch (SocketException)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(100), TimeProvider.System);
            }
        }

        throw new JoinException($"The host has joined, but its agent has not started. See 'journalctl -u {Unit}'.");
    }

    /// <summary>Lets a MySQL or MariaDB server read Ham4Db's option files and certificate, and use a copy of the data.</summary>
    private async Task PrepareServerAsync()
    {
        await OptionFolders.IncludeAsync(OptionFolder!);
        await CreateWorkFolderAsync();
        await new MandatoryAccess(server, WorkFolder).AllowAsync();
    }

    private async Task CreateWorkFolderAsync()
    {
        if (WorkFolder == new AgentOptions().StateFolder)
        {
            await SystemSetup.CreatePrivateFolderAsync(WorkFolder, [user, group]);
        }
        else
        {
            // The account may own the directory that holds its data directory.
            ForeignFiles.CreatePrivateFolder(WorkFolder, ownedPath: AuthorityPin.HostFolder);
        }
    }

    /// <returns>Whether anything has changed.</returns>
    private async Task<bool> WriteAsync(string hostToken)
    {
        var unit = server.IsMySql ? server.Unit : await PostgreSqlUnit.FindAsync(server);
        var hasHelper = unit is not null;
        var isChanged = await SystemSetup.WriteAsync(
            AgentOptionsReader.DefaultFile,
            Configuration(hostToken, hasHelper),
            SystemSetup.ForGroup,
            "root:ham4db-agent"
        );
        isChanged |= await SystemSetup.WriteAsync(
            $"{Units}/ham4db-agent.service.d/zz-joined.conf",
            Account(),
            SystemSetup.ForAll
        );
        if (unit is not null)
        {
            isChanged |= await SystemSetup.WriteAsync(
                $"{Units}/{RootHelper.Unit}.socket",
                HelperSocket(unit),
                SystemSetup.ForAll
            );
            isChanged |= await SystemSetup.WriteAsync(
                $"{Units}/{RootHelper.Unit}@.service",
                HelperService(unit),
                SystemSetup.ForAll
            );
            await SystemSetup.StartAsync($"{RootHelper.Unit}.socket", restarts: false);
        }

        if (unit is not null && !server.IsMySql)
        {
            isChanged |= await SystemSetup.WriteAsync($"{Units}/{BootUnit}", BootService(unit), SystemSetup.ForAll);
            await SystemSetup.StartAsync(BootUnit, restarts: false);
            isChanged |= await SystemSetup.WriteAsync($"{Units}/{StartUnit}", StartService(unit), SystemSetup.ForAll);
            await SystemSetup.StartAsync(StartUnit, restarts: false);
        }

        if (unit is not null && server.Product == "mysql")
        {
            isChanged |= await SystemSetup.WriteAsync($"{Units}/{StopUnit}", StopService(unit), SystemSetup.ForAll);
            await SystemSetup.StartAsync(StopUnit, restarts: false);
        }

        if (server.Product == "mariadb")
        {
            await DeadConnectionLimit.LowerAsync();
        }

        return isChanged;
    }

    private string Configuration(string hostToken, bool hasHelper)
    {
        var database = new JsonObject
        {
            ["Engine"] = server.Product,
            ["DataFolder"] = server.DataFolder,
            ["Port"] = server.Port,
        };
        if (hasHelper)
        {
            database["StartCommand"] = $"{Program}, server, start";
        }

        if (server.IsMySql)
        {
            database["Socket"] = server.Socket;
            database["StopCommand"] = $"{Program}, server, stop";
            database[nameof(WorkFolder)] = WorkFolder;
        }
        else
        {
            database["BinFolder"] = server.BinFolder;
        }

        if (server.Product == "postgresql")
        {
            // The managers replace these names once the host is in a cluster.
            database["ManagerUser"] = user;
            database["ReplicationUser"] = user;
            database["PassFile"] = _files.PassFile;
        }

        var configuration = new JsonObject
        {
            ["NodeName"] = name,
            ["AdvertisedAddress"] = name,
            ["ListenAddress"] = name.Contains(':') ? "::" : "0.0.0.0",
            ["HostFolder"] = AuthorityPin.HostFolder,
            ["Database"] = database,
            ["Access"] = new JsonObject
            {
                ["CertificateFile"] = _files.Certificate,
                ["KeyFile"] = _files.Key,
                ["ClientAuthorityFile"] = _files.Authority,
                ["ClientNames"] = AuthorityPin.ManagerName,
            },
            ["Server"] = new JsonObject
            {
                ["Token"] = hostToken,
                ["AuthorityFile"] = _files.Authority,
                ["IntervalSeconds"] = HeartbeatSeconds,
            },
        };
        return configuration.ToJsonString(new() { WriteIndented = true }) + "\n";
    }

    /// <summary>A rebuild renames directories, so its copy must be on the data's mount.</summary>
    private string WorkFolder =>
        DurableFile.ShareMount("/var/lib", server.DataFolder)
            ? new AgentOptions().StateFolder
            : server.DataFolder.TrimEnd('/') + ".ham4db";

    // openGauss finds its libraries through the variables of its account.
    private string Account()
    {
        var variables = server
            .ReadProcessFile("environ")
            .Where(variable =>
                server.Product == "opengauss"
                && OpenGaussVariables.Contains(variable.Split('=')[0])
                && ForeignText.IsQuotable(variable)
            )
            .Select(variable => $"Environment=\"{variable}\"\n");

        return $"# Written by 'ham4db-agent join'.\n[Service]\nUser={user}\nGroup={group}\n{string.Concat(variables)}";
    }

    private string BootService(string unit) =>
        $"""
            # Written by 'ham4db-agent join'.
            [Unit]
            Description=Ham4Db agent's guard for a primary whose site may have been replaced
            Before={unit} ham4db-agent.service
            RequiresMountsFor="{server.DataFolder}"

            [Service]
            Type=oneshot
            TimeoutStartSec=30
            User={user}
            Group={group}
            SupplementaryGroups=ham4db-agent
            EnvironmentFile=-/etc/ham4db/agent.env
            StateDirectory=ham4db-agent
            StateDirectoryMode=0700
            # A running agent guards the server itself.
            ExecCondition=+/bin/sh -c '! systemctl --quiet is-active ham4db-agent.service'
            ExecStart={Program} --at-boot --config {AgentOptionsReader.DefaultFile}

            [Install]
            WantedBy=multi-user.target {unit}

            """;

    private string StartService(string unit) =>
        $"""
            # Written by 'ham4db-agent join'.
            [Unit]
            Description=Ham4Db agent's guard that starts {unit} as a standby
            Before={unit}
            RequiresMountsFor="{server.DataFolder}"
            ConditionPathExists={PostgreSqlStart.FolderIn(new AgentOptions().StateFolder)}/inert.conf

            [Service]
            Type=oneshot
            TimeoutStartSec=30
            User={user}
            Group={group}
            SupplementaryGroups=ham4db-agent
            EnvironmentFile=-/etc/ham4db/agent.env
            ExecStart={Program} --before-start --config {AgentOptionsReader.DefaultFile}

            [Install]
            WantedBy={unit}

            """;

    // systemd stops units in the reverse order of their start, so this one stops before the server does.
    private string StopService(string unit) =>
        $"""
            # Written by 'ham4db-agent join'.
            [Unit]
            Description=Ham4Db agent's guard that disconnects the clients of {unit} before it stops
            After={unit}
            PartOf={unit}

            [Service]
            Type=oneshot
            RemainAfterExit=yes
            TimeoutStopSec=15
            User={user}
            Group={group}
            SupplementaryGroups=ham4db-agent
            EnvironmentFile=-/etc/ham4db/agent.env
            ExecStop={Program} --before-stop --config {AgentOptionsReader.DefaultFile}

            [Install]
            WantedBy={unit}

            """;

    private string HelperSocket(string unit) =>
        $"""
            # Written by 'ham4db-agent join'.
            [Unit]
            Description=Ham4Db agent's helper for {unit}

            [Socket]
            ListenStream={RootHelper.SocketPath}
            SocketUser={user}
            SocketMode=0600
            Accept=yes

            [Install]
            WantedBy=sockets.target

            """;

    private string HelperArguments(string unit) =>
        server.IsMySql ? $"{name} {unit} {server.Socket} {OptionFolder}/zz-ham4db.cnf" : unit;

    private string HelperService(string unit) =>
        $"""
            # Written by 'ham4db-agent join'.
            [Unit]
            Description=Ham4Db agent's helper for {unit}
            CollectMode=inactive-or-failed

            [Service]
            ExecStart={Program} helper {HelperArguments(unit)}
            StandardInput=socket
            StandardError=journal

            """;
}
