namespace Ham4Db.Functions.Publishing;

/// <summary>A conversation with a router, whose state was read when it was opened. Every operation can be repeated.</summary>
internal interface IRouterSession : IAsyncDisposable
{
    /// <summary>Whether it was found paused, in a way that <see cref="PointAsync"/> does not end.</summary>
    bool IsPaused => false;

    /// <summary>Whether the router sends writes to this server.</summary>
    bool WritesTo(InstanceKey server);

    /// <summary>Whether the router's configuration lacks this server, so that it could not be pointed there.</summary>
    bool Lacks(InstanceKey server);

    /// <summary>Why this server would get no writes although the router lists it; null if no reason is known.</summary>
    string? FindFault(InstanceKey server);

    /// <summary>How its clients' connections to a server have fared; null if the router does not say.</summary>
    ConnectCounts? CountConnects(InstanceKey server) => null;

    /// <summary>Whether the router's regular check finds a server unreachable; false if it has no such check.</summary>
    bool FailsCheck(InstanceKey server) => false;

    /// <summary>Whether the router can open a connection to a server now; null if it cannot test that.</summary>
    Task<bool?> ConnectsToAsync(InstanceKey server, CancellationToken cancellationToken);

    /// <summary>How to let <see cref="ConnectsToAsync"/> test a server; null if it can. Connects to no server.</summary>
    Task<string?> FindTestGapAsync(InstanceKey server, CancellationToken cancellationToken);

    /// <summary>Examines the router's own configuration.</summary>
    Task<RouterSetup> InspectAsync(CancellationToken cancellationToken);

    /// <summary>Makes new work wait, and returns when open transactions have ended. Cancellation leaves the hold in place.</summary>
    Task HoldAsync(CancellationToken cancellationToken);

    /// <summary>Lets no application through until the router is pointed and released again.</summary>
    Task CloseAsync(CancellationToken cancellationToken) =>
        IsPaused ? Task.CompletedTask : HoldAsync(cancellationToken);

    /// <summary>Sends writes to the primary only, and reads to the readable replicas.</summary>
    Task PointAsync(RouteTarget target, CancellationToken cancellationToken);

    /// <summary>Lets the waiting work continue.</summary>
    Task ReleaseAsync(CancellationToken cancellationToken);
}
