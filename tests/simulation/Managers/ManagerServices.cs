using System.Net;
using System.Net.Sockets;
using System.Reflection;
using Ham4Db.Agents;
using Ham4Db.Cli.Hosting;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.PostgreSql.SetBack;
using Ham4Db.Functions.Api;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Hosting;
using Ham4Db.Functions.Publishing;
using Ham4Db.Functions.Records;
using Ham4Db.Runtime.Hosting;
using Ham4Db.Runtime.Queues;
using Ham4Db.Simulator.Engines;
using Ham4Db.Storage;
using Microsoft.Azure.Functions.Worker;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using AgentCalls = Ham4Db.Simulator.Agents.AgentCalls;
using AgentEngine = Ham4Db.Agent.Protocol.Engine;

namespace Ham4Db.Simulator.Managers;

/// <summary>The real service on the real embedded host. Only what leads out of the process is replaced.</summary>
internal sealed class ManagerServices(Site site, Manager manager, SimProcess process)
{
    private static readonly FunctionCatalog Functions = FunctionCatalog.Read(
        typeof(ApiFunction).Assembly.GetTypes().OrderByDescending(FirstFunctionOf, StringComparer.Ordinal)
    );
    private static readonly IConfiguration NoSettings = new ConfigurationBuilder().Build();

    private World World => site.World;

    public void Register(IServiceCollection services)
    {
        var options = ManagerOptions.Of(site.Setup, World.Servers[0], manager.DataFolder);
        var identity = new ThisProcess(manager.Host.Name, World.Scheduler.Random.GetHexString(32, lowercase: true));
        services.AddSingleton(NoSettings);
        services.AddSingleton(identity);
        services.AddSingleton(
            new ThisManager(site.Store is not null, identity) { Address = manager.Address.ToString() }
        );
        services.AddSingleton(OpenStore);
        services.AddSingleton<INameService, NoNameServer>();
        services.AddSingleton<IShardQueue, ShardQueue>();
        services.AddSingleton<IHostQueues, EmbeddedQueues>();
        services.AddSingleton<PortCheck>(new SimPortCheck(site, process));
        services.AddEmbeddedRuntime([], manager.DataFolder).AddSingleton(Functions);
        services.AddHam4Db(options);
        if (site.Router is { } router)
        {
            services.AddSingleton<RouterList>(new SimRouterList(options, World, router, process));
        }

        services.AddSingleton(ConnectToAgents);
        ReplaceEngines(services);
    }

    // The host starts timers in this order. That of the assembly changes whenever a type is moved or renamed.
    private static string? FirstFunctionOf(Type type) =>
        type.GetMethods()
            .Select(method => method.GetCustomAttribute<FunctionAttribute>()?.Name)
            .Min(StringComparer.Ordinal);

    private static AgentControl Control(IServiceProvider services, AgentEngine engine) =>
        new(engine, services.GetRequiredService<AgentClient>(), services.GetRequiredService<IAgentDirectory>());

    private ITableStore OpenStore(IServiceProvider services)
    {
        var local = new LocalStore(World, manager.Tables, manager.Host);
        if (site.Store is not { } shared)
        {
            return new BufferedTableStore(local, process.Clock);
        }

        var logger = services.GetRequiredService<ILogger<ManagerHeartbeats>>();
        var name = services.GetRequiredService<ThisProcess>().Name;
        return SharedStorage.Open(() => Connect(shared), local, name, logger, process.Clock);
    }

    private SimStore Connect(StoreServer shared)
    {
        if (site.Setup.HostsStore)
        {
            return new ClusterStore(World, shared.Tables, process);
        }

        return shared.Listening is not null && World.Network.Connects(manager.Host, shared.Host)
            ? new RemoteStore(World, shared, process)
            : throw new StoreUnavailableException("The store cannot be reached.");
    }

    private AgentClientOptions ConnectToAgents(IServiceProvider services) =>
        new()
        {
            Time = process.Clock,
            Random = services.GetRequiredService<Random>(),
            Connect = address => new AgentCalls(
                World,
                process,
                site.Agents.Single(one => one.Host.Address == address.Host)
            ),
        };

    // The openGauss engine talks only to agents, so it is the real one.
    private void ReplaceEngines(IServiceCollection services)
    {
        var openGauss = services.Last(service => service.ServiceType == typeof(IDatabaseEngine));
        services.RemoveAll<IDatabaseEngine>();
        services.Add(openGauss);
        services.AddSingleton<IDatabaseEngine>(provider => new BinlogEngine(World, process)
        {
            Control = Control(provider, AgentEngine.Mysql),
        });
        services.AddSingleton<IDatabaseEngine>(provider => new PostgreSqlEngine(
            World,
            process,
            provider.GetRequiredService<PostgreSqlSetBack>()
        )
        {
            Control = Control(provider, AgentEngine.Postgresql),
        });
    }

    private sealed class ShardQueue(IQueueSender sender) : IShardQueue
    {
        public Task SendAsync(ShardMessage message, TimeSpan after, CancellationToken cancellationToken) =>
            sender.SendAsync(
                IShardQueue.Name,
                FleetJson.Write(message),
                after > TimeSpan.Zero ? after : null,
                cancellationToken
            );
    }

    private sealed class NoNameServer : INameService
    {
        public Task<string> GetCanonicalNameAsync(string host, CancellationToken cancellationToken) =>
            throw new SocketException();

        public Task<IPAddress[]> GetAddressesAsync(string host, CancellationToken cancellationToken) =>
            throw new SocketException();

        public Task<string> GetNameAsync(IPAddress address, CancellationToken cancellationToken) =>
            throw new SocketException();
    }

    private sealed class SimPortCheck(Site site, SimProcess process) : PortCheck(process.Clock)
    {
        // The kernel accepts a connection, so even a stopped process counts as listening.
        public override async Task<SocketError> ConnectAsync(string address, CancellationToken cancellationToken)
        {
            var other = site.Managers.Single(one => one.Address.ToString() == address);
            var isReached = site.World.Network.Connects(process.Host, other.Host);
            var result = other.Listening is null ? SocketError.ConnectionRefused : SocketError.Success;
            await Task.Delay(TimeSpan.FromMilliseconds(isReached ? 1 : 1000), process.Clock, CancellationToken.None);
            return isReached ? result : SocketError.TimedOut;
        }
    }
}
