using System.Text;
using System.Text.Json;
using Ham4Db.Agent.Joining;
using Ham4Db.Agent.PostgreSql;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Configuration;

/// <summary>Reads the options: a JSON file, and environment variables over it (<c>HAM4DB_AGENT__Database__Port</c>).</summary>
internal static class AgentOptionsReader
{
    public const string DefaultFile = "/etc/ham4db/agent.json";
    public const string EnvironmentPrefix = "HAM4DB_AGENT__";

    /// <param name="file">The configuration file.</param>
    /// <param name="impersonation">On a joined host, the database account can override any setting, so root becomes that account.</param>
    /// <exception cref="ConfigurationException">It cannot be used.</exception>
    public static AgentOptions Read(string file, Impersonation? impersonation = null)
    {
        if (!File.Exists(file))
        {
            throw new ConfigurationException($"There is no configuration file {file}; name one with --config FILE.");
        }
        try
        {
            var builder = new ConfigurationBuilder().AddJsonFile(
                Path.GetFullPath(file),
                optional: false,
                reloadOnChange: false
            );
            var own = builder.Build();
            if (
                !own.GetChildren().Any()
                && !new ConfigurationBuilder().AddEnvironmentVariables(EnvironmentPrefix).Build().GetChildren().Any()
            )
            {
                throw new ConfigurationException(
                    $"{file} configures nothing yet. Run 'ham4db-agent join', or edit that file."
                );
            }

            var sent = own["HostFolder"] is { Length: > 0 } folder ? ReadSent(folder, impersonation) : "{}";
            var all = new ConfigurationBuilder()
                .AddConfiguration(own)
                .AddJsonStream(new MemoryStream(Encoding.UTF8.GetBytes(sent)))
                .AddEnvironmentVariables(EnvironmentPrefix);
            return Read(all.Build()) with { HostSettings = sent };
        }
        catch (UnauthorizedAccessException e)
        {
            throw new ConfigurationException(
                $"{Environment.UserName} may not read {file}. Run the agent with that file's group: runuser -u {Environment.UserName} -g {Environment.UserName} -G ham4db-agent -- ham4db-agent --check",
                e
            );
        }
        catch (IOException e)
        {
            throw new ConfigurationException($"{file} cannot be read: {e.Message}", e);
        }
        catch (InvalidDataException e)
        {
            throw new ConfigurationException($"{file} is not valid JSON: {Explain(e)}", e);
        }
    }

    /// <exception cref="ConfigurationException">It cannot be used.</exception>
    public static AgentOptions Read(IConfiguration configuration)
    {
        var reader = new SettingReader(configuration);
        var preset = new AgentOptions();
        var stateFolder = reader.Text("StateFolder", preset.StateFolder);
        var listen = reader.Text("ListenAddress", preset.ListenAddress);
        var options = new AgentOptions
        {
            ClusterName = reader.Text("ClusterName", Environment.GetEnvironmentVariable("GS_CLUSTER_NAME") ?? ""),
            NodeName = reader.Text("NodeName", Environment.MachineName),
            ListenAddress = listen,
            Port = reader.Number("Port", preset.Port, 0, 65534),
            StateFolder = stateFolder,
            HostFolder = reader.Text("HostFolder"),
            Database = ReadDatabase(reader, stateFolder),
            Access = ReadAccess(reader),
            Original = new()
            {
                Port = reader.Number("Original:Port", 0, 0, 65534),
                AllowedAddresses = reader.List("Original:AllowedAddresses", []),
                Actions = reader.Flag("Original:Actions", false),
            },
            Server = ReadServer(reader),
            Fencing = ReadFencing(reader),
        };
        options = options with
        {
            // MySQL and MariaDB are fenced only by the lease.
            Fencing =
                options.Database.Engine == Engine.Mysql ? options.Fencing with { Enabled = false } : options.Fencing,
            Restart = ReadRestart(reader, options),
            AdvertisedAddress = reader.Text(
                "AdvertisedAddress",
                AdvertisedAddress.Choose(listen, options.Server.Addresses)
            ),
        };
        AgentOptionsCheck.Check(options, reader.Errors);
        reader.Errors.AddRange(reader.UnknownKeys().Select(key => $"{key} is not a configuration key of the agent."));
        return reader.Errors.Count == 0 ? options : throw new ConfigurationException(string.Join('\n', reader.Errors));
    }

    private static string ReadSent(string folder, Impersonation? impersonation)
    {
        var files = new HostFiles(folder);
        try
        {
            impersonation?.BecomeOwnerOf(folder);
            files.EnsurePlain();
            return File.ReadAllText(files.Settings);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new ConfigurationException($"{e.Message} 'ham4db-agent join' writes the files in {folder} again.", e);
        }
    }

    private static string Explain(Exception exception)
    {
        var cause = exception.GetBaseException();
        return cause is JsonException { LineNumber: { } line }
            ? $"line {line + 1}: {cause.Message.Split(" LineNumber:")[0]}"
            : cause.Message;
    }

    private static DatabaseOptions ReadDatabase(SettingReader reader, string stateFolder)
    {
        var preset = new DatabaseOptions();
        var engine = reader.Choice(
            "Database:Engine",
            Engine.Opengauss,
            ("opengauss", Engine.Opengauss),
            ("postgresql", Engine.Postgresql),
            ("mysql", Engine.Mysql),
            ("mariadb", Engine.Mysql)
        );
        var dataFolder = reader
            .Text("Database:DataFolder", Environment.GetEnvironmentVariable("PGDATA") ?? "")
            .TrimEnd('/');
        return new()
        {
            Engine = engine,
            MySql = engine == Engine.Mysql ? ReadMySql(reader, stateFolder) : preset.MySql,
            DataFolder = dataFolder,
            BinFolder = reader.Text(
                "Database:BinFolder",
                engine == Engine.Postgresql ? PostgreSqlTools.FindFolder(dataFolder) : ""
            ),
            Port = reader.Number("Database:Port", engine == Engine.Mysql ? 3306 : 5432, 1, 65535),
            SocketFolder = reader.Text("Database:SocketFolder"),
            ManagerUser = reader.Text("Database:ManagerUser"),
            ReplicationUser = reader.Text("Database:ReplicationUser"),
            PassFile = reader.Text("Database:PassFile"),
            SourceAuthorityFile = reader.Text("Database:SourceAuthorityFile"),
            LogFile = reader.Text("Database:LogFile", Path.Combine(stateFolder, "postgresql.log")),
            ConfigFile = reader.Text("Database:ConfigFile"),
            StartCommand = engine == Engine.Postgresql ? reader.List("Database:StartCommand", []) : [],
            RestoreCommand = reader.List("Database:RestoreCommand", []),
            KeepFiles = reader.List("Database:KeepFiles", preset.KeepFiles),
            Manager = reader.Choice(
                "Database:Manager",
                ClusterManager.ManagerUnknown,
                ("auto", ClusterManager.ManagerUnknown),
                ("none", ClusterManager.ManagerNone),
                ("cm", ClusterManager.ManagerActive)
            ),
            QueryTimeout = reader.Seconds("Database:QueryTimeoutSeconds", preset.QueryTimeout, 0.1, 60),
            ActionTimeout = reader.Seconds("Database:ActionTimeoutSeconds", preset.ActionTimeout, 1, 3600),
            BuildTimeout = reader.Seconds("Database:BuildTimeoutSeconds", preset.BuildTimeout, 1, 30 * 86400),
        };
    }

    private static MySqlOptions ReadMySql(SettingReader reader, string stateFolder)
    {
        var isMariaDb = reader.Text("Database:Engine").Equals("mariadb", StringComparison.OrdinalIgnoreCase);
        var service = reader.Text("Database:Service", isMariaDb ? "mariadb" : "mysql");
        var password = reader.Text("Database:Password");
        var passwordFile = reader.Text("Database:PasswordFile");
        return new()
        {
            IsMariaDb = isMariaDb,
            WorkFolder = reader.Text("Database:WorkFolder", stateFolder),
            Socket = reader.Text("Database:Socket", new MySqlOptions().Socket),
            Password =
                passwordFile.Length > 0 ? FirstLine("Database:PasswordFile", passwordFile, reader.Errors) : password,
            StartCommand = reader.List("Database:StartCommand", ["systemctl", "--no-ask-password", "start", service]),
            StopCommand = reader.List("Database:StopCommand", ["systemctl", "--no-ask-password", "stop", service]),
            RestartCommand = reader.List("Database:RestartCommand", []),
        };
    }

    private static AccessOptions ReadAccess(SettingReader reader)
    {
        var token = reader.Text("Access:Token");
        var file = reader.Text("Access:TokenFile");
        if (file.Length > 0)
        {
            token = FirstLine("Access:TokenFile", file, reader.Errors);
        }
        return new()
        {
            CertificateFile = reader.Text("Access:CertificateFile"),
            KeyFile = reader.Text("Access:KeyFile"),
            ClientAuthorityFile = reader.Text("Access:ClientAuthorityFile"),
            ClientNames = reader.List("Access:ClientNames", []),
            Token = token,
            AllowPlaintext = reader.Flag("Access:AllowPlaintext", false),
        };
    }

    private static ServerOptions ReadServer(SettingReader reader)
    {
        var preset = new ServerOptions();
        var addresses = new List<Uri>();
        foreach (var text in reader.List("Server:Addresses", []))
        {
            if (Uri.TryCreate(text, UriKind.Absolute, out var address) && address.Scheme is "http" or "https")
            {
                addresses.Add(address);
            }
            else
            {
                reader.Errors.Add($"Server:Addresses has '{text}'; each must be like https://host:3000.");
            }
        }

        var password = reader.Text("Server:Password");
        var file = reader.Text("Server:PasswordFile");
        return new()
        {
            Addresses = addresses,
            Interval = reader.Seconds("Server:IntervalSeconds", preset.Interval, 0.1, 3600),
            OriginalHeartbeat = reader.Flag("Server:OriginalHeartbeat", preset.OriginalHeartbeat),
            Heartbeat = reader.Flag("Server:Heartbeat", preset.Heartbeat),
            User = reader.Text("Server:User"),
            Password = file.Length > 0 ? FirstLine("Server:PasswordFile", file, reader.Errors) : password,
            Token = reader.Text("Server:Token"),
            AuthorityFile = reader.Text("Server:AuthorityFile"),
        };
    }

    // Whoever has configured an agent by hand may have other means of restarting the server.
    private static RestartOptions ReadRestart(SettingReader reader, AgentOptions options) =>
        new()
        {
            Enabled = reader.Flag(
                "Restart:Enabled",
                options.HostFolder.Length > 0 && options.Database.Engine != Engine.Opengauss
            ),
            After = reader.Seconds("Restart:AfterSeconds", options.Restart.After, 0.1, 3600),
        };

    private static FencingOptions ReadFencing(SettingReader reader)
    {
        var preset = new FencingOptions();
        var isEnabled = reader.Flag("Fencing:Enabled", preset.UsesLease);
        var promotesAfter = reader.Seconds("Fencing:ServerPromotesAfterSeconds", preset.ServerPromotesAfter, 0, 86400);
        return new()
        {
            UsesLease = isEnabled,
            Lease = reader.Seconds("Fencing:LeaseSeconds", preset.Lease, 2, 600),
            Enabled = isEnabled && reader.Text("Fencing:Enabled").Length > 0 && promotesAfter > TimeSpan.Zero,
            After = reader.Seconds("Fencing:AfterSeconds", preset.After, 0.1, 3600),
            Interval = reader.Seconds("Fencing:IntervalSeconds", preset.Interval, 0.05, 60),
            StopTimeout = reader.Seconds("Fencing:StopTimeoutSeconds", preset.StopTimeout, 0.5, 600),
            ServerPromotesAfter = promotesAfter,
            WatchdogDevice = reader.Text("Fencing:WatchdogDevice"),
        };
    }

    private static string FirstLine(string key, string file, List<string> errors)
    {
        try
        {
            return File.ReadLines(file).FirstOrDefault()?.Trim() ?? "";
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            errors.Add($"{key} is '{file}', which cannot be read: {e.Message}");
            return "";
        }
    }
}
