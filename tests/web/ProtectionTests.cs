using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;
using Ham4Db.Core.Protection;
using Ham4Db.Functions.Records;
using Ham4Db.Web.Tests.Support;
using Microsoft.Playwright;

namespace Ham4Db.Web.Tests;

/// <summary>The pages say whether a cluster is protected, and what it lacks.</summary>
public sealed class ProtectionTests(Chromium chromium)
{
    private static readonly StoredElection Begun = StoredElection.Of(
        new()
        {
            Term = 0,
            Primary = "",
            Rules = new(Revision: 1, []),
            Ids = new Dictionary<string, string>(),
        }
    ) with
    {
        Number = 2,
    };

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_cluster_lists_its_lacks_until_it_is_protected()
    {
        await using var fleet = await StillFleet.StartAsync(options =>
            options with
            {
                RecoverMasterClusterFilters = ["*"],
                DataLossPolicy = DataLossPolicy.Require,
            }
        );
        await fleet.AddAsync("shop", "shop", 3, change: Synchronous);
        var members = await fleet.Store.Members.ListAsync("shop", Cancelled);
        var setups = members.Select(member => Inspected(member, members)).ToList();
        await StoreAsync(fleet, [setups[0] with { Accounts = new(["<b>shop</b>"]) }, setups[1]]);
        await using var visit = await chromium.VisitAsync(fleet.Address);
        await visit.OpenAsync("clusters");
        await Assertions
            .Expect(visit.Page.Locator(".cluster-row[data-state=healthy]"))
            .ToContainTextAsync("Not protected");
        await visit.PictureAsync("protection-list");

        await visit.OpenAsync("clusters/shop");
        await visit.Button("Not protected").ClickAsync();
        var noAgent = visit.Page.Locator("[data-lack=no-agent]");
        await Assertions.Expect(noAgent).ToContainTextAsync($"{members[2].Key}");
        await Assertions.Expect(noAgent).ToContainTextAsync("Start ham4db-agent on its host");
        await Assertions
            .Expect(visit.Page.Locator("[data-lack=privileged-accounts]"))
            .ToContainTextAsync("<b>shop</b>");
        await visit.PictureAsync("protection-lacks");
        await visit.Page.Keyboard.PressAsync("Escape");

        await StoreAsync(fleet, setups);
        var primary = members.Single(member => !member.Snapshot.IsReplica).Key;
        var term = new Term(primary, DateTimeOffset.UtcNow) { IsProtected = true, Election = Begun };
        var durability = new DesiredDurability { Acknowledgers = 1, WhenTooFew = ShortfallPolicy.Block };
        var desired = new DesiredState { Durability = durability };
        await fleet.DecideAsync("shop", state => state with { Term = term, Desired = desired });
        await visit.OpenAsync("clusters/shop");
        await Assertions.Expect(visit.Text("Protected", exact: true)).ToBeVisibleAsync();
        await visit.PictureAsync("protection-protected");
        Assert.Empty(visit.Problems);
    }

    private static async Task StoreAsync(StillFleet fleet, IReadOnlyList<ServerSetup> setups)
    {
        var record = await fleet.Store.Clusters.FindAsync("shop", Cancelled);
        await fleet.Store.Clusters.SaveAsync(record! with { Setups = setups }, Cancelled);
    }

    private static ClusterMember Synchronous(int index, ClusterMember member) =>
        member with
        {
            Snapshot = member.Snapshot with
            {
                SemiSync = new()
                {
                    IsAvailable = true,
                    IsLossless = true,
                    SourceEnabled = index == 0,
                    SourceActive = index == 0,
                    ReplicaEnabled = index > 0,
                    ReplicaActive = index > 0,
                    WaitForReplicaCount = 1,
                    ConnectedReplicas = index == 0 ? 2 : 0,
                    TimeoutMilliseconds = uint.MaxValue,
                },
            },
        };

    private static ServerSetup Inspected(ClusterMember member, IEnumerable<ClusterMember> members) =>
        new(member.Key)
        {
            LeaseWitnesses = [.. members.Where(other => other != member).Select(other => $"{other.Key}")],
            Accounts = new([]),
            Agent = new()
            {
                IsLoggedIn = true,
                ServerNumber = member.Snapshot.ServerNumber,
                ServesDataFolder = true,
                StartsReadOnly = true,
            },
        };
}
