using System.Net;
using Ham4Db.Agent.Access;
using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Commands;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Elections;
using Ham4Db.Agent.Fencing;
using Ham4Db.Agent.Http;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Joining;
using Ham4Db.Agent.MySql;
using Ham4Db.Agent.OpenGauss;
using Ham4Db.Agent.PostgreSql;
using Ham4Db.Agent.Protocol;
using Ham4Db.Agent.Rebuilding;
using Ham4Db.Agent.Restarting;
using Ham4Db.Engines.Shared.Logging;
using Ham4Db.Engines.Shared.Tls;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;

namespace Ham4Db.Agent.Hosting;

/// <summary>Puts the agent together.</summary>
internal static class AgentHost
{
    /// <summary>No request is longer; the longest has the records of several terms.</summary>
    public const int LongestMessage = 256 * 1024;

    public static WebApplication Build(AgentOptions options)
    {
        // It would watch the working folder, and every folder below it, for a file of settings.
        var builder = WebApplication.CreateSlimBuilder(["--hostBuilder:reloadConfigOnChange=false"]);
        builder.Configuration.Sources.Clear();
        var log = new RecentLog(TimeProvider.System);
        builder
            .Logging.ClearProviders()
            .AddProvider(log)
            .AddSimpleConsole(console => console.SingleLine = true)
            .SetMinimumLevel(LogLevel.Information)
            .AddFilter("Microsoft", LogLevel.Warning)
            .AddFilter("Grpc", LogLevel.Error)
            .AddFilter("System.Net.Http", LogLevel.Warning);
        var ports = new AgentPorts();
        builder
            .Services.AddAgentLogic(options)
            .AddSingleton(ports)
            .AddSingleton(log)
            .AddSingleton(TimeProvider.System)
            .AddSingleton(Random.Shared)
            .AddSingleton(new StateStore(options.StateFolder))
            .AddSingleton<ServerProcess>()
            .AddSingleton<HttpClients>()
            .AddSingleton<CommandRunner>()
            .AddSingleton<DatabasePrograms>()
            .AddSingleton<LocalSession>()
            .AddSingleton<ClusterNames>()
            .AddSingleton<AccessGate>()
            .AddSingleton<HttpAnswers>()
            .AddHostedService<LoginCheck>()
            .AddHostedService<DiskUpkeep>();
        AddEngine(builder.Services, options.Database);
        AddWatchdogs(builder.Services, options.Fencing);
        if (options.Restart.Enabled)
        {
            builder.Services.AddSingleton<ServiceUnit>().AddHostedService<CrashRestart>();
        }
        if (options.HostFolder.Length > 0)
        {
            AddJoinedHost(builder.Services, options.Database.Engine);
        }

        builder.Services.AddGrpc(grpc => grpc.MaxReceiveMessageSize = LongestMessage);
        builder.WebHost.ConfigureKestrel(kestrel => Listen(kestrel, options));
        builder.WebHost.UseSockets(sockets => sockets.MaxWriteBufferSize = BulkCopy.BlockBytes);
        builder.WebHost.UseKestrelHttpsConfiguration();

        var app = builder.Build();
        // Ends what a former agent left before anything can be asked.
        _ = app.Services.GetRequiredService<OperationDesk>();
        foreach (var file in app.Services.GetRequiredService<StateStore>().FindDamagedOperations())
        {
            Log.DamagedOperation(app.Logger, file);
        }

        var (gate, http) = (
            app.Services.GetRequiredService<AccessGate>(),
            app.Services.GetRequiredService<HttpAnswers>()
        );
        app.MapWhen(
            context => context.Connection.LocalPort == ports.Http || context.Connection.LocalPort == ports.OriginalHttp,
            web => web.Run(http.AnswerAsync)
        );
        if (app.Services.GetService<BackupDonor>() is { } donor)
        {
            app.MapWhen(context => context.Request.Path == BackupDonor.Route, web => web.Run(donor.ServeAsync));
        }
        app.Use((context, next) => gate.InvokeAsync(context, _ => next(context)));
        app.MapGrpcService<InstanceAgentService>();
        app.MapGrpcService<OriginalService>();
        var engine = options.Database.MySql.IsMariaDb
            ? "mariadb"
            : options.Database.Engine.ToString().ToLowerInvariant();
        app.Lifetime.ApplicationStarted.Register(() =>
            Log.Started(
                app.Logger,
                options.NodeName,
                engine,
                options.Database.DataFolder,
                options.ListenAddress,
                ports.Grpc
            )
        );
        return app;
    }

    /// <summary>Starts it and learns the ports.</summary>
    public static async Task StartAsync(WebApplication app)
    {
        var (options, ports) = (
            app.Services.GetRequiredService<AgentOptions>(),
            app.Services.GetRequiredService<AgentPorts>()
        );
        if (options.Port > 0)
        {
            SetPorts(ports, [options.Port, options.Port + 1, options.Original.Port, options.Original.Port + 1]);
        }
        await app.StartAsync();
        if (options.Port == 0)
        {
            SetPorts(ports, [.. app.Urls.Select(url => new Uri(url).Port)]);
        }
    }

    private static void AddEngine(IServiceCollection services, DatabaseOptions database)
    {
        switch (database.Engine)
        {
            case Engine.Postgresql:
                services
                    .AddSingleton<IDatabase, PostgreSqlDatabase>()
                    .AddSingleton<IDataReplacement, PostgreSqlReplacement>()
                    .AddSingleton<IElectedServer, ElectedPostgreSql>()
                    .AddSingleton<IRestartMethod, PostgreSqlRestart>();
                return;
            case Engine.Mysql when database.MySql.IsMariaDb:
                services.AddSingleton<ICopyMethod, MariaDbBackup>().AddSingleton<BackupDonor>();
                break;
            case Engine.Mysql:
                services.AddSingleton<ICopyMethod, ClonePlugin>();
                break;
            default:
                services
                    .AddSingleton<OpenGaussStart>()
                    .AddSingleton<ElectedOpenGauss>()
                    .AddSingleton<IElectedServer>(provider => provider.GetRequiredService<ElectedOpenGauss>())
                    .AddSingleton<IDatabase, OpenGaussDatabase>()
                    .AddSingleton<IDataReplacement, OpenGaussReplacement>();
                return;
        }
        services
            .AddSingleton<MySqlServer>()
            .AddSingleton<FileLayout>()
            .AddSingleton<IDatabase, MySqlDatabase>()
            .AddSingleton<IDataReplacement, MySqlReplacement>()
            .AddSingleton<IElectedServer, ElectedMySql>()
            .AddSingleton<IRestartMethod, MySqlRestart>()
            .AddSingleton<BackupRestore>()
            .AddHostedService(provider => provider.GetRequiredService<DiskHistory>())
            .AddHostedService<ReplicaAdmission>()
            .AddHostedService<DeadReplicaConnections>();
    }

    private static void AddWatchdogs(IServiceCollection services, FencingOptions fencing)
    {
        if (SystemdWatchdog.FindSocket() is { } socket)
        {
            services.AddSingleton<IWatchdog>(_ => new SystemdWatchdog(socket, fencing));
        }
        if (fencing.WatchdogDevice.Length > 0)
        {
            services.AddSingleton<IWatchdog, HardwareWatchdog>();
        }
    }

    private static void AddJoinedHost(IServiceCollection services, Engine engine)
    {
        services
            .AddSingleton<AccountTrial>()
            .AddSingleton<HostSync>()
            .AddSingleton<PortTest>()
            .AddSingleton<HostSetup>()
            .AddHostedService<HostUpkeep>();
        if (engine == Engine.Mysql)
        {
            services.AddSingleton<IServerSetup, RootHelper>();
        }
        else if (engine == Engine.Postgresql)
        {
            services.AddSingleton<IServerSetup, PostgreSqlSetup>().AddHostedService<PromotionCheckpoint>();
        }
        else
        {
            services.AddSingleton<IServerSetup, OpenGaussProtection>();
        }
    }

    private static void SetPorts(AgentPorts ports, int[] found)
    {
        (ports.Grpc, ports.Http) = (found[0], found[1]);
        if (found.Length > 3 && found[2] > 0)
        {
            (ports.Original, ports.OriginalHttp) = (found[2], found[3]);
        }
    }

    private static void Listen(KestrelServerOptions kestrel, AgentOptions options)
    {
        kestrel.AddServerHeader = false;
        kestrel.Limits.MaxRequestBodySize = 4 * LongestMessage;
        kestrel.Limits.MaxConcurrentConnections = 200;
        var address = IPAddress.Parse(options.ListenAddress);
        kestrel.Listen(address, options.Port, listen =>
        {
            listen.Protocols = HttpProtocols.Http2;
            if (kestrel.ApplicationServices.GetRequiredService<OwnCertificate>().Files is { } certificate)
            {
                listen.UseHttps(https => Secure(https, certificate, options.Access));
            }
        });
        kestrel.Listen(address, options.Port == 0 ? 0 : options.Port + 1, listen =>
            listen.Protocols = HttpProtocols.Http1
        );
        if (options.Original.Port == 0)
        {
            return;
        }
        kestrel.Listen(address, options.Original.Port, listen => listen.Protocols = HttpProtocols.Http2);
        kestrel.Listen(address, options.Original.Port + 1, listen => listen.Protocols = HttpProtocols.Http1);
    }

    private static void Secure(
        HttpsConnectionAdapterOptions https,
        RenewedCertificate certificate,
        AccessOptions access
    )
    {
        https.ServerCertificate = certificate.Current.TargetCertificate;
        https.OnAuthenticate = (_, tls) => tls.ServerCertificateContext = certificate.Current;
        if (access.ClientAuthorityFile.Length == 0)
        {
            return;
        }
        // The access gate rejects a caller without the right certificate, with a status that the caller can interpret.
        https.ClientCertificateMode = ClientCertificateMode.AllowCertificate;
        https.AllowAnyClientCertificate();
    }
}
