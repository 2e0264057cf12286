using Ham4Db.Core.Ports;

namespace Ham4Db.Functions.Fleet;

/// <summary>
/// Whether two addresses lead to one server. What a server says of itself can be a copy: a restored data folder keeps its server_uuid, and containers share names.
/// So where it says the same at both, a lock is taken at one address and looked for at the other.
/// </summary>
public sealed class ServerComparison(EngineRegistry engines, Random random)
{
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    /// <summary>Compares two servers that were just seen.</summary>
    public async Task<bool> IsSameAsync(
        InstanceSnapshot one,
        InstanceSnapshot other,
        CancellationToken cancellationToken
    )
    {
        if (!SameServer.Is(one, other))
        {
            return false;
        }
        // The others are told apart by the very moment at which they started.
        if (one.Key == other.Key || one.Key.Engine != DatabaseEngine.MySql || one.IsBinlogServer)
        {
            return true;
        }
        try
        {
            var name = $"ham4db.same.{random.NewId()}";
            await using var first = await engines.For(one.Key).OpenUncheckedAsync(one.Key, Timeout, cancellationToken);
            await using var second = await engines
                .For(other.Key)
                .OpenUncheckedAsync(other.Key, Timeout, cancellationToken);
            return await first.TryLockAsync(name, TimeSpan.Zero, cancellationToken)
                && !await second.TryLockAsync(name, TimeSpan.Zero, cancellationToken);
        }
        catch (Exception exception) when (exception is InstanceUnreachableException or InstanceOperationException)
        {
            // Then an identity has to do; a number and a name may be those of any container.
            return one.ServerId.Length > 0;
        }
    }
}
