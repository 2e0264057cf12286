using System.Collections.Concurrent;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.PostgreSql.Connections;
using Ham4Db.Engines.PostgreSql.Probing;
using Microsoft.Extensions.Logging;
using Npgsql;

namespace Ham4Db.Engines.PostgreSql.Slots;

/// <summary>Applies the <see cref="SlotRules"/>. A cluster whose probes show nothing to keep costs no connection.</summary>
internal sealed class SlotKeeper(
    ConnectionOpener opener,
    PostgreSqlEngineOptions options,
    Func<InstanceKey, InstanceMemory> memoryOf,
    ILogger logger
) : ISlotKeeper
{
    public async Task KeepAsync(
        InstanceKey primary,
        IReadOnlyList<InstanceKey> members,
        IReadOnlyList<InstanceKey> reachable,
        CancellationToken cancellationToken
    )
    {
        if (!reachable.Any(key => memoryOf(key).HasSlotsToKeep))
        {
            return;
        }

        var connections = new ConcurrentDictionary<InstanceKey, ServerConnection>();
        try
        {
            var servers = (await Task.WhenAll(reachable.Select(key => ReadAsync(key, connections, cancellationToken))))
                .OfType<SlotHolder>()
                .ToList();
            if (servers.Find(server => server.Key == primary) is not { IsStandby: false } source)
            {
                return;
            }

            var standbys = servers.FindAll(server => server.IsStandby && server.System == source.System);
            var rules = new SlotRules(source, standbys, members);
            await Task.WhenAll(
                standbys
                    .Prepend(source)
                    .Select(server => ApplyAsync(connections[server.Key], rules.For(server), cancellationToken))
            );
        }
        finally
        {
            foreach (var connection in connections.Values)
            {
                connection.Dispose();
            }
        }
    }

    /// <summary>Turns the copies on a server that has just been promoted into slots. The next pass does it if this fails.</summary>
    public async Task SwitchOverAsync(InstanceKey promoted)
    {
        var connections = new ConcurrentDictionary<InstanceKey, ServerConnection>();
        var server = await ReadAsync(promoted, connections, CancellationToken.None);
        using var connection = connections.GetValueOrDefault(promoted);
        if (server is { IsStandby: false })
        {
            var rules = new SlotRules(server, standbys: [], members: []);
            await ApplyAsync(connection!, [.. rules.TakeOver()], CancellationToken.None);
        }
    }

    private async Task<SlotHolder?> ReadAsync(
        InstanceKey key,
        ConcurrentDictionary<InstanceKey, ServerConnection> connections,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var connection = await opener.OpenAsync(key, options.ConnectTimeout, cancellationToken);
            connections[key] = connection;
            return SlotHolder.Of(
                key,
                await connection.AskAsync(SlotHolder.Questions, options.ConnectTimeout, cancellationToken)
            );
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or PostgresException)
        {
            // Probes report the server. Its slots stay as they are.
            return null;
        }
    }

    private async Task ApplyAsync(
        ServerConnection connection,
        IReadOnlyList<string> statements,
        CancellationToken cancellationToken
    )
    {
        var memory = memoryOf(connection.Key);
        try
        {
            foreach (var statement in statements)
            {
                await connection.AskAsync(statement, options.OperationTimeout, cancellationToken);
            }
            memory.SlotProblem = "";
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or PostgresException)
        {
            var problem = FailureClassifier.Clean(exception.Message);
            if (problem != memory.SlotProblem)
            {
                Log.SlotsNotKept(logger, connection.Key, problem);
            }
            memory.SlotProblem = problem;
        }
    }
}
