using Ham4Db.Core.Planning;

namespace Ham4Db.Functions.Records;

/// <summary>A cluster that <c>create</c> or <c>protect</c> has set up. The record replaces its configuration.</summary>
public sealed record ManagedCluster : StoredRecord, ILongWork<ManagedCluster>
{
    /// <summary>Its alias.</summary>
    public required string Name { get; init; }

    /// <summary>The names of its hosts, including those that are being added.</summary>
    public IReadOnlyList<string> Hosts { get; init; } = [];

    /// <summary>The hosts that also got their address, identity and TLS settings from Ham4Db.</summary>
    public IReadOnlyList<string> Installed { get; init; } = [];

    /// <summary>Every server has a certificate of the managers' CA, so connections verify it.</summary>
    public bool UsesTls { get; init; }

    /// <summary>Its policy; null until its commits wait for a replica.</summary>
    public DataLossPolicy? DataLoss { get; init; }

    /// <summary>The encrypted accounts in use; null until every server has them.</summary>
    public string? Accounts { get; init; }

    /// <summary>The encrypted accounts that a rotation is introducing or retiring.</summary>
    public string? SpareAccounts { get; init; }

    /// <summary>The encrypted password of each database that was created with an owner.</summary>
    public IReadOnlyDictionary<string, string> Databases { get; init; } = new Dictionary<string, string>();

    /// <summary>Its HAProxy routers.</summary>
    public IReadOnlyList<JoinedRouter> Routers { get; init; } = [];

    /// <summary>Its PgBouncer routers. An earlier release would take every entry of <see cref="Routers"/> for an HAProxy.</summary>
    public IReadOnlyList<JoinedRouter> Poolers { get; init; } = [];

    /// <summary>The running or latest change.</summary>
    public required SetupRun Run { get; init; }

    string ILongWork<ManagedCluster>.Key => Name;

    string ILongWork<ManagedCluster>.Actor => Run.Actor;

    string? ILongWork<ManagedCluster>.Position => Run.State == SetupState.Running ? $"{Run.Uid}/{Run.Completed}" : null;

    string ILongWork<ManagedCluster>.Runner => Run.Runner;

    string ILongWork<ManagedCluster>.Manager => Run.Manager;

    /// <summary>Its routers of both kinds.</summary>
    public IEnumerable<JoinedRouter> AllRouters() => Routers.Concat(Poolers);

    ManagedCluster ILongWork<ManagedCluster>.AssignTo(string runner, string manager) =>
        this with
        {
            Run = Run with { Runner = runner, Manager = manager },
        };

    // No step of a setup is a safe place to stop. A step that cannot succeed fails the change.
    ManagedCluster? ILongWork<ManagedCluster>.Cancel(string actor, DateTimeOffset now) => null;
}

/// <summary>An HAProxy or a PgBouncer that <c>router add</c> has configured.</summary>
/// <param name="Host">Its name or address.</param>
/// <param name="Port">Where applications reach the primary. HAProxy's next port leads to the replicas.</param>
/// <param name="AdminPort">Where managers reach the runtime API or the console.</param>
/// <param name="Fingerprint">The SHA-256 of the only certificate with which it is accepted.</param>
/// <param name="JoinedAt">When it was added (UTC).</param>
public sealed record JoinedRouter(string Host, int Port, int AdminPort, string Fingerprint, DateTimeOffset JoinedAt)
    : StoredRecord
{
    /// <summary>The hash of the CA certificates that it accepts; empty if it is not known.</summary>
    public string Trusts { get; init; } = "";

    /// <summary>The address that keepalived moves between the routers; empty for none.</summary>
    public string VirtualIp { get; init; } = "";
}
