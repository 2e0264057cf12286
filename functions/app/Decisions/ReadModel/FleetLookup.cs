using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Ham4Db.Engines.OpenGauss;
using Ham4Db.Engines.PostgreSql;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Decisions;

/// <summary>Finds what people mean: clusters by id, name, alias or one of their instances, and instances by a part of their host name.</summary>
internal sealed class FleetLookup(FleetStore store, FleetReader reader, OwnMachine machine, Ham4DbOptions options)
{
    /// <summary>The cluster that a hint means: its id, its name, its alias, or <c>host</c> or <c>host:port</c> of an instance, first as it is and then in part.</summary>
    /// <exception cref="OperationException">None or several are meant.</exception>
    public async Task<ClusterRecord> FindClusterAsync(
        string hint,
        DatabaseEngine? engine,
        CancellationToken cancellationToken
    )
    {
        var clusters = await reader.ListAsync(engine, cancellationToken);
        if (clusters.FirstOrDefault(c => c.ClusterId == hint) is { } byId)
        {
            return byId;
        }
        if (Only(clusters, c => c.Name == hint, hint) is { } byName)
        {
            return byName;
        }
        if (Only(clusters, c => c.Alias == hint, hint) is { } byAlias)
        {
            return byAlias;
        }
        if (await ParseAsync(hint, engine, cancellationToken) is { } address)
        {
            var key = await FigureAsync(address, engine, cancellationToken);
            var entry = await reader.FindInstanceAsync(key, cancellationToken);
            if (clusters.FirstOrDefault(c => c.ClusterId == entry?.ClusterId) is { } byInstance)
            {
                return byInstance;
            }
        }

        throw OperationException.NotFound($"Unable to determine cluster name. clusterHint={hint}");
    }

    /// <summary>The cluster of an instance.</summary>
    /// <exception cref="OperationException">The instance is not known.</exception>
    public async Task<ClusterRecord> FindClusterAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        var entry = await EnsureKnownAsync(key, cancellationToken);
        var clusters = await reader.ListAsync(key.Engine, cancellationToken);
        return clusters.FirstOrDefault(c => c.ClusterId == entry.ClusterId) ?? throw Unknown(key);
    }

    /// <summary>The instance that an address means: the known one at that address, or at another of the same server, else the only known one with that port whose host contains the given one, else the address itself.</summary>
    /// <param name="host">Host, or for a name a part of it.</param>
    /// <param name="port">Port as text.</param>
    /// <param name="engine">Of this engine; null for any.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <exception cref="OperationException">It is no address.</exception>
    public Task<InstanceKey> FigureAsync(
        string host,
        string port,
        DatabaseEngine? engine,
        CancellationToken cancellationToken
    ) => FigureAsync(ParseAddress(host, port, engine), engine, cancellationToken);

    /// <summary>The instance that <c>host:port</c> means, as above.</summary>
    /// <exception cref="OperationException">It is no address.</exception>
    public async Task<InstanceKey> FigureAsync(
        string address,
        DatabaseEngine? engine,
        CancellationToken cancellationToken
    ) =>
        await ParseAsync(address, engine, cancellationToken) is { } key
            ? await FigureAsync(key, engine, cancellationToken)
            : throw OperationException.Invalid($"'{address}' is not an address; use host:port.");

    /// <summary>The known instance at an address, or at another of the same server; else the address as it is.</summary>
    /// <exception cref="OperationException">It is no address.</exception>
    public async Task<InstanceKey> ExactAsync(
        string host,
        string port,
        DatabaseEngine? engine,
        CancellationToken cancellationToken
    )
    {
        var address = ParseAddress(host, port, engine);
        return await SameAsync(await reader.DirectoryAsync(cancellationToken), address, engine, cancellationToken)
            ?? address;
    }

    /// <summary>The instances that addresses mean, each as <see cref="FigureAsync(string, string, DatabaseEngine?, CancellationToken)"/> finds it.</summary>
    public async Task<IReadOnlyList<InstanceKey>> FigureAsync(
        IReadOnlyCollection<InstanceKey> addresses,
        DatabaseEngine? engine,
        CancellationToken cancellationToken
    )
    {
        var directory = await reader.DirectoryAsync(cancellationToken);
        var known = directory.Select(entry => entry.Key).Where(key => IsOf(key, engine)).ToLookup(Spelling);
        List<InstanceKey> found = [];
        foreach (var address in addresses)
        {
            // Only for who gave another address, or a part of a name, the whole fleet is gone through.
            found.Add(
                known[Spelling(address)].Select(key => (InstanceKey?)key).Order().FirstOrDefault()
                    ?? await SameAsync(directory, address, engine, cancellationToken)
                    ?? Figure(directory, address, engine)
            );
        }

        return found;

        static (string, int) Spelling(InstanceKey key) => (key.Host.ToUpperInvariant(), key.Port);
    }

    /// <summary>Makes sure that an instance is known.</summary>
    /// <returns>Where it belongs.</returns>
    /// <exception cref="OperationException">It is not known.</exception>
    public async Task<DirectoryEntry> EnsureKnownAsync(InstanceKey key, CancellationToken cancellationToken) =>
        await reader.FindInstanceAsync(key, cancellationToken) ?? throw Unknown(key);

    /// <summary>A known instance.</summary>
    /// <exception cref="OperationException">It is not known.</exception>
    public async Task<KnownInstance> ReadInstanceAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        var view = await reader.ReadAsync(await FindClusterAsync(key, cancellationToken), cancellationToken);
        return view.Topology.Members.TryGetValue(key, out var member)
            ? new KnownInstance(view, member)
            : throw Unknown(key);
    }

    /// <summary>The instance at an address. The host may lack its domain if that is unambiguous, but no other part.</summary>
    /// <exception cref="OperationException">It is no address, or is not known.</exception>
    public async Task<KnownInstance> ReadNamedAsync(
        string text,
        DatabaseEngine? engine,
        CancellationToken cancellationToken
    )
    {
        if (await ParseAsync(text, engine, cancellationToken) is not { } address)
        {
            throw OperationException.Invalid($"'{text}' is not an address; use host:port.");
        }

        var key = (await reader.FindInstanceAsync(address, cancellationToken))?.Key;
        if (key is null)
        {
            var directory = await reader.DirectoryAsync(cancellationToken);
            key = await SameAsync(directory, address, engine, cancellationToken)
                ?? WithDomain(directory, address, engine);
        }

        return await ReadInstanceAsync(key.Value, cancellationToken);
    }

    /// <summary>The cluster with this id, name or alias, or with the instance that <see cref="ReadNamedAsync"/> finds.</summary>
    /// <exception cref="OperationException">None or several are meant.</exception>
    public async Task<ClusterRecord> FindNamedClusterAsync(
        string hint,
        DatabaseEngine? engine,
        CancellationToken cancellationToken
    )
    {
        var clusters = await reader.ListAsync(engine, cancellationToken);
        var isAddress =
            InstanceKey.TryParse(hint, DatabaseEngine.MySql, options.DefaultInstancePort, out _)
            && !clusters.Any(c => c.ClusterId == hint || c.Name == hint || c.Alias == hint);
        return isAddress
            ? (await ReadNamedAsync(hint, engine, cancellationToken)).Cluster.Record
            : await FindClusterAsync(hint, engine, cancellationToken);
    }

    private static InstanceKey WithDomain(
        IReadOnlyList<DirectoryEntry> directory,
        InstanceKey address,
        DatabaseEngine? engine
    )
    {
        var named = directory
            .Select(entry => entry.Key)
            .Where(key => IsOf(key, engine) && key.Port == address.Port)
            .Where(key =>
                key.Host.StartsWith(address.Host + ".", StringComparison.OrdinalIgnoreCase)
                && !IPAddress.TryParse(key.Host, out _)
            )
            .ToList();
        return named is [var only] ? only : address;
    }

    private static OperationException Unknown(InstanceKey key) =>
        OperationException.NotFound($"Cannot read instance: {key}: it is not known. Discover it first.");

    private static InstanceKey ParseAddress(string host, string port, DatabaseEngine? engine)
    {
        if (
            !int.TryParse(port, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            || number is < 1 or > 65535
        )
        {
            throw OperationException.Invalid($"Invalid port: {port}");
        }
        // Of an address that is not known only its port can tell what speaks there.
        var key = new InstanceKey(engine ?? EngineOf(number), host.Trim('[', ']'), number);
        return key.IsValid ? key : throw OperationException.Invalid($"Invalid host: {host}");
    }

    /// <summary>Reads an address. A host that runs one known server, on another port than the default, needs no port.</summary>
    private async Task<InstanceKey?> ParseAsync(
        string text,
        DatabaseEngine? engine,
        CancellationToken cancellationToken
    )
    {
        if (!InstanceKey.TryParse(text, engine ?? DatabaseEngine.MySql, options.DefaultInstancePort, out var address))
        {
            return null;
        }

        if (!text.Equals(address.Host, StringComparison.OrdinalIgnoreCase))
        {
            return address;
        }

        var onHost = (await reader.DirectoryAsync(cancellationToken))
            .Select(entry => entry.Key)
            .Where(key => IsOf(key, engine) && key.Host.Equals(address.Host, StringComparison.OrdinalIgnoreCase))
            .ToList();
        return onHost is [var only] ? only : address;
    }

    private async Task<InstanceKey> FigureAsync(
        InstanceKey address,
        DatabaseEngine? engine,
        CancellationToken cancellationToken
    )
    {
        if (IsOf(address, engine) && await reader.FindInstanceAsync(address, cancellationToken) is { } known)
        {
            return known.Key;
        }
        var directory = await reader.DirectoryAsync(cancellationToken);
        return await SameAsync(directory, address, engine, cancellationToken) ?? Figure(directory, address, engine);
    }

    /// <summary>The known instance that is at an address, whatever it is known by; null where none surely is.</summary>
    private async Task<InstanceKey?> SameAsync(
        IReadOnlyList<DirectoryEntry> directory,
        InstanceKey address,
        DatabaseEngine? engine,
        CancellationToken cancellationToken
    )
    {
        if (Exact(directory, address, engine) is { } exact)
        {
            return exact;
        }
        if (
            await store.HostNames.FindAsync(address.Host, cancellationToken) is { } resolved
            && Exact(directory, address with { Host = resolved.Name }, engine) is { } named
        )
        {
            return named;
        }
        return await machine.FindAsync(
            address,
            directory.Select(entry => entry.Key).Where(key => IsOf(key, engine) && key.Port == address.Port),
            cancellationToken
        );
    }

    private static InstanceKey Figure(
        IReadOnlyList<DirectoryEntry> directory,
        InstanceKey address,
        DatabaseEngine? engine
    )
    {
        if (IPAddress.TryParse(address.Host, out var ip) && ip.AddressFamily == AddressFamily.InterNetwork)
        {
            return address;
        }
        var alike = directory
            .Select(entry => entry.Key)
            .Where(key =>
                IsOf(key, engine)
                && key.Port == address.Port
                && key.Host.Contains(address.Host, StringComparison.OrdinalIgnoreCase)
            )
            .Take(2)
            .ToList();
        return alike.Count == 1 ? alike[0] : address;
    }

    private static InstanceKey? Exact(
        IReadOnlyList<DirectoryEntry> directory,
        InstanceKey address,
        DatabaseEngine? engine
    ) =>
        directory
            .Where(entry =>
                IsOf(entry.Key, engine)
                && entry.Key.Port == address.Port
                && string.Equals(entry.Key.Host, address.Host, StringComparison.OrdinalIgnoreCase)
            )
            .Select(entry => (InstanceKey?)entry.Key)
            .Order()
            .FirstOrDefault();

    private static DatabaseEngine EngineOf(int port) =>
        port switch
        {
            PostgreSqlEngine.StandardPort => DatabaseEngine.PostgreSql,
            OpenGaussEngine.StandardPort => DatabaseEngine.OpenGauss,
            _ => DatabaseEngine.MySql,
        };

    private static bool IsOf(InstanceKey key, DatabaseEngine? engine) => engine is null || key.Engine == engine;

    // A change must never reach a cluster that only shares its alias with the one that was meant.
    private static ClusterRecord? Only(
        IReadOnlyList<ClusterRecord> clusters,
        Func<ClusterRecord, bool> isMeant,
        string hint
    )
    {
        var meant = clusters.Where(isMeant).ToList();
        return meant.Count > 1
            ? throw OperationException.Invalid(
                $"'{hint}' means {meant.Count} clusters: {string.Join(", ", meant.Select(c => c.ClusterId))}. Use one of these ids."
            )
            : meant.FirstOrDefault();
    }
}
