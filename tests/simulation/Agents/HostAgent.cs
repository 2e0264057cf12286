extern alias Agent;

using System.Text;
using Agent::Ham4Db.Agent.Actions;
using Agent::Ham4Db.Agent.Commands;
using Agent::Ham4Db.Agent.Configuration;
using Agent::Ham4Db.Agent.Elections;
using Agent::Ham4Db.Agent.Fencing;
using Agent::Ham4Db.Agent.Hosting;
using Agent::Ham4Db.Agent.Http;
using Agent::Ham4Db.Agent.Instances;
using Agent::Ham4Db.Agent.Protocol;
using Agent::Ham4Db.Agent.Rebuilding;
using Agent::Ham4Db.Agent.Restarting;
using Ham4Db.Simulator.Managers;
using Ham4Db.Simulator.Servers;
using Microsoft.Extensions.DependencyInjection;

namespace Ham4Db.Simulator.Agents;

/// <summary>The real agent's lease, fencing and operations, beside a simulated server. Its state files are real.</summary>
internal sealed class HostAgent(Site site, Server server) : Daemon(site.World, server.Host, $"{server}'s agent")
{
    private const int Port = 15000;

    private readonly DataCopy _copy = new();
    private ServiceProcess? _service;

    /// <summary>Its watchdog has suspended the server.</summary>
    public event System.Action<Server>? Fenced;

    public string AdvertisedAddress { get; set; } = server.Host.Address;

    public override SimProcess? Listening => _service is { IsServing: true } ? Process : null;

    public override void Stop() => _service?.StopApplication();

    public void Serve(string method, byte[] body, Action<RpcMessage> answer)
    {
        var service = _service!.Services.GetRequiredService<InstanceAgentService>();
        _service.Services.GetRequiredService<Contacts>().HeardServer();
        World.Scheduler.Observe(RespondAsync());

        async Task RespondAsync() => answer(await AgentService.CallAsync(service, method, body));
    }

    public void ReportSource(Action<ApiResponse> answer)
    {
        var report = _service!.Services.GetRequiredService<SourceReport>();
        World.Scheduler.Observe(RespondAsync());

        async Task RespondAsync() =>
            answer(new(200, Encoding.UTF8.GetBytes(await report.ReadAsync(CancellationToken.None))));
    }

    /// <summary>The unit that systemd runs before the database when the host or the server starts.</summary>
    public void RunBootUnit()
    {
        if (Process is not null || server.StartsInert)
        {
            return;
        }

        var options = Configure();
        var store = new FillableStore(options.StateFolder, Host);
        var process = new SimProcess(World.Scheduler, Host, "boot unit");
        try
        {
            store.SaveLease(SiteReturn.Guard(store.LoadLease(), new(), SimDatabase.Beside(server, options, process)));
        }
        catch (IOException)
        {
            // A full disk also keeps the server from starting.
        }

        process.Kill();
    }

    protected override void Launch(SimProcess process)
    {
        var service = new ServiceProcess(World, process, services => Register(services, process));
        _service = service;
        process.Start(() => RunAsync(service));
    }

    private static async Task RunAsync(ServiceProcess service)
    {
        try
        {
            _ = service.Services.GetRequiredService<OperationDesk>();
        }
        catch (IOException)
        {
            service.Process.Kill();
            return;
        }

        await service.StartAsync();
    }

    private void Register(IServiceCollection services, SimProcess process)
    {
        var options = Configure();
        var database = SimDatabase.Beside(server, options, process);
        services
            .AddAgentLogic(options)
            .AddSingleton(new AgentPorts { Grpc = Port, Http = Port + 1 })
            .AddSingleton<StateStore>(new FillableStore(options.StateFolder, Host))
            .AddSingleton<ServerProcess>(new SimServerProcess(options.Database, server))
            .AddSingleton<DiskSpace>(new FillableDisk(server))
            .AddSingleton<HttpClients>(new AgentHttp(site, process))
            .AddSingleton<IDatabase>(database)
            .AddSingleton<IDataReplacement>(provider => new SimReplacement(
                database,
                _copy,
                provider.GetRequiredService<VoterFile>()
            ))
            .AddSingleton<InstanceAgentService>();
        services.AddSingleton<IElectedServer>(provider =>
            SimMember.Beside(server, process, () =>
                provider.GetRequiredService<OperationDesk>().State.HalfBuiltBy is not null
            )
        );
        if (site.Setup.IsSupervised)
        {
            services
                .AddSingleton<IWatchdog>(
                    new SimWatchdog(process, () => World.Scheduler.Nature.Start(() => ReplaceHungAsync(process)))
                )
                .AddSingleton(database)
                .AddSingleton<IRestartMethod, SimRestart>()
                .AddSingleton<CommandRunner>()
                .AddSingleton<ServiceUnit>()
                .AddHostedService<CrashRestart>();
        }
    }

    // The pauses are the start of ExecStopPost, and then RestartSec with the start of the next agent.
    private async Task ReplaceHungAsync(SimProcess hung)
    {
        World.Tell($"systemd kills {this}");
        StartBlockers++;
        hung.Kill();
        await World.Scheduler.DelayAsync(World.Scheduler.Between(100, 300));
        if (Host.Responds)
        {
            var options = Configure();
            HungAgentFence.Run(options, new SimServerProcess(options.Database, server), TextWriter.Null);
        }

        if (server.Process.IsSignaled)
        {
            Fenced?.Invoke(server);
        }

        await World.Scheduler.DelayAsync(World.Scheduler.Between(1500, 2500));
        StartBlockers--;
        Start();
    }

    private AgentOptions Configure() =>
        new()
        {
            NodeName = Host.Name,
            Restart = new() { Enabled = site.Setup.IsSupervised },
            AdvertisedAddress = AdvertisedAddress,
            StateFolder = Path.Combine(site.Folder, Host.Name),
            Server = new()
            {
                Addresses = [.. site.Managers.Select(manager => manager.Address)],
                Interval = TimeSpan.FromSeconds(site.Setup.HeartbeatSeconds),
            },
            Database = new()
            {
                Engine = server switch
                {
                    BinlogServer => Engine.Mysql,
                    PostgreSqlServer => Engine.Postgresql,
                    _ => Engine.Opengauss,
                },
                Port = server.Port,
                DataFolder = "/simulated/data",
            },
        };

    // The agent measures only the server's file systems, and no server keeps writing to one that is full.
    private sealed class FillableDisk(Server server) : DiskSpace
    {
        private const long Size = 100L << 30;

        public override IEnumerable<Disk> Measure(string dataFolder, IEnumerable<string> otherFolders) =>
            [
                new()
                {
                    Path = dataFolder,
                    TotalBytes = Size,
                    FreeBytes = server.IsDiskFull ? 0 : Size / 2,
                },
            ];
    }

    private sealed class FillableStore(string folder, Host host) : StateStore(folder)
    {
        protected override void Replace(string path, byte[] content)
        {
            // The reserve for a full disk is simulated only for the promises.
            if (host.IsDiskFull && Path.GetFileName(path) != VoterName)
            {
                throw new IOException("No space left on device");
            }

            base.Replace(path, content);
        }
    }
}
