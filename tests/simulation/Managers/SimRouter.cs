using Ham4Db.Core.Model;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Publishing;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Managers;

/// <summary>An HAProxy with the recipe of the manual. After a restart, all of its servers are disabled.</summary>
internal sealed class SimRouter(World world) : Daemon(world, world.AddHost("haproxy"), "haproxy")
{
    public Server? Writer { get; private set; }

    /// <summary>The writer is draining, so new connections wait.</summary>
    public bool IsHeld { get; private set; }

    /// <summary>The members that its backend lacks. A manager adds one that has become the primary.</summary>
    public HashSet<Server> Unlisted { get; } = [];

    public void Set(Server? writer, bool isHeld)
    {
        if ((writer, isHeld) != (Writer, IsHeld))
        {
            (Writer, IsHeld) = (writer, isHeld);
            World.Tell($"haproxy {(isHeld ? "holds" : "sends")} writes to {writer?.ToString() ?? "no server"}");
        }
    }

    protected override void Launch(SimProcess process) => Set(writer: null, isHeld: false);
}

/// <summary>Leads a manager's connections to the simulated router.</summary>
internal sealed class SimRouterList(Ham4DbOptions options, World world, SimRouter router, SimProcess process)
    : RouterList(options)
{
    internal override List<Router> All() =>
        base.All().ConvertAll(configured => configured with { OpenAsync = OpenAsync });

    private async Task<IRouterSession> OpenAsync(
        IReadOnlyList<InstanceKey> members,
        CancellationToken cancellationToken
    )
    {
        var session = new Session(world, router, process);
        await session.RunAsync(() => session.Writer = router.Writer, cancellationToken);
        return session;
    }

    private sealed class Session(World world, SimRouter router, SimProcess process) : IRouterSession
    {
        private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(5);

        public Server? Writer { get; set; }

        public bool WritesTo(InstanceKey server) => Writer?.Host.Address == server.Host;

        public bool Lacks(InstanceKey server) => router.Unlisted.Contains(world.Find(server.Host)!);

        public Task<string?> FindTestGapAsync(InstanceKey server, CancellationToken cancellationToken) =>
            Task.FromResult<string?>(null);

        public async Task<bool?> ConnectsToAsync(InstanceKey server, CancellationToken cancellationToken)
        {
            var member = world.Find(server.Host)!;
            var isCutOff = false;
            await RunAsync(() => isCutOff = !world.Network.Connects(router.Host, member.Host), cancellationToken);
            if (isCutOff)
            {
                await Task.Delay(ConnectTimeout, process.Clock, cancellationToken);
            }

            return Lacks(server) ? null : !isCutOff && member.Phase != ServerPhase.Down;
        }

        public string? FindFault(InstanceKey server) => null;

        public Task<RouterSetup> InspectAsync(CancellationToken cancellationToken) =>
            Task.FromResult(new RouterSetup(Problem: null, []));

        public Task HoldAsync(CancellationToken cancellationToken) =>
            RunAsync(() => router.Set(router.Writer, isHeld: true), cancellationToken);

        public Task PointAsync(RouteTarget target, CancellationToken cancellationToken)
        {
            var primary = world.Find(target.Primary.Host)!;
            return RunAsync(Point, cancellationToken);

            void Point()
            {
                router.Unlisted.Remove(primary);
                router.Set(primary, isHeld: false);
            }
        }

        public Task ReleaseAsync(CancellationToken cancellationToken) =>
            RunAsync(() => router.Set(router.Writer, isHeld: false), cancellationToken);

        public ValueTask DisposeAsync() => default;

        // Every command has a connection of its own.
        public async Task RunAsync(Action command, CancellationToken cancellationToken)
        {
            process.Connections.RemoveWhere(peer => peer.Host == router.Host);
            var call = new Call<bool>(world.Network, process, router);
            var reply = await call.SendAsync(Execute, Timeout.InfiniteTimeSpan, cancellationToken);
            if (reply.Failure is { } failure)
            {
                throw new IOException($"The connection failed: {failure}.");
            }

            void Execute(Action<bool> answer)
            {
                command();
                answer(true);
            }
        }
    }
}
