using Ham4Db.Functions.Fleet;
using Ham4Db.Runtime.Queues;

namespace Ham4Db.Durability.Tests.Manager;

/// <summary>Messages about shards in the manager's own queue, as where it runs in production.</summary>
internal sealed class ShardQueue(IQueueSender sender) : IShardQueue
{
    public Task SendAsync(ShardMessage message, TimeSpan after, CancellationToken cancellationToken) =>
        sender.SendAsync(
            IShardQueue.Name,
            FleetJson.Write(message),
            after > TimeSpan.Zero ? after : null,
            cancellationToken
        );
}
