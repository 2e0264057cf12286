using Ham4Db.Agent.Protocol;
using Ham4Db.Agents;
using Ham4Db.Core.Ports;

namespace Ham4Db.Functions.Fleet;

/// <summary>An export or a former data directory on a database host.</summary>
/// <param name="Uid">The rebuild or rejoin that left it.</param>
/// <param name="Instance">The server.</param>
/// <param name="Path">The directory on its host.</param>
/// <param name="IsExport">It holds lost transactions, and not a former data directory.</param>
/// <param name="Bytes">Its size.</param>
/// <param name="CreatedAt">When it was last changed (UTC).</param>
/// <param name="DeleteAt">When the agent deletes it (UTC); null until an operator acknowledges it.</param>
internal sealed record KeptDirectory(
    string Uid,
    InstanceKey Instance,
    string Path,
    bool IsExport,
    long Bytes,
    DateTimeOffset CreatedAt,
    DateTimeOffset? DeleteAt
);

/// <summary>The exports and the former data directories of a cluster.</summary>
/// <param name="Directories">Oldest first.</param>
/// <param name="Problems">Why an agent's directories are missing from the list, a sentence each.</param>
internal sealed record KeptDirectories(IReadOnlyList<KeptDirectory> Directories, IReadOnlyList<string> Problems);

/// <summary>Asks the agents of a cluster what rebuilds have left on their hosts, and passes on acknowledgments.</summary>
internal sealed class KeptData(RebuildAgents agents, AgentClient client)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(20);

    public async Task<KeptDirectories> ListAsync(IEnumerable<InstanceKey> members, CancellationToken cancellationToken)
    {
        var hosts = await Task.WhenAll(members.Select(key => ListAsync(key, cancellationToken)));
        return new(
            [.. hosts.SelectMany(host => host.Directories).OrderBy(directory => directory.CreatedAt)],
            [.. hosts.SelectMany(host => host.Problems)]
        );
    }

    /// <summary>Lets the agents delete directories after some days. It can be repeated.</summary>
    /// <exception cref="OperationException">An agent has not confirmed it.</exception>
    public async Task AcknowledgeAsync(
        IEnumerable<KeptDirectory> directories,
        int keepDays,
        CancellationToken cancellationToken
    )
    {
        foreach (var host in directories.GroupBy(directory => directory.Instance))
        {
            var request = new KeptDataAcknowledgment
            {
                Paths = { host.Select(directory => directory.Path) },
                KeepDays = (uint)keepDays,
            };
            try
            {
                var agent = await agents.FindAsync(host.Key, cancellationToken)
                    ?? throw new InstanceOperationException("It has no agent.");
                await client.AcknowledgeKeptDataAsync(agent, request, Timeout, cancellationToken);
            }
            catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
            {
                throw OperationException.Refused(
                    $"The acknowledgment is not confirmed for {host.Key}: {exception.Message}"
                );
            }
        }
    }

    private static KeptDirectory Describe(InstanceKey key, KeptFolder folder) =>
        new(
            AgentFailures.Clean(folder.Order),
            key,
            folder.Path,
            folder.IsExport,
            folder.Bytes,
            TimeOf(folder.CreatedAtUnixMs),
            folder.HasDeleteAtUnixMs ? TimeOf(folder.DeleteAtUnixMs) : null
        );

    private static DateTimeOffset TimeOf(long milliseconds) =>
        DateTimeOffset.FromUnixTimeMilliseconds(
            Math.Clamp(milliseconds, 0, DateTimeOffset.MaxValue.ToUnixTimeMilliseconds())
        );

    private async Task<KeptDirectories> ListAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        if (await agents.FindAsync(key, cancellationToken) is not { } agent)
        {
            return new([], []);
        }

        try
        {
            var kept = await client.ListKeptDataAsync(agent, Timeout, cancellationToken);
            return new([.. kept.Folders.Select(folder => Describe(key, folder))], []);
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            return new([], [$"The directories of {key} are not listed: {exception.Message}"]);
        }
    }
}
