using Ham4Db.Core.Model;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Tests.Api.Fixtures;

namespace Ham4Db.Functions.Tests.Monitoring;

internal static class StoreExtensions
{
    public static async Task<string?> GetClusterIdAsync(this FleetStore store, InstanceKey key) =>
        (await store.Directory.FindAsync(key, ApiHost.Cancellation))?.ClusterId;
}
