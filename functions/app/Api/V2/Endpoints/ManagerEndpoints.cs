using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Monitoring;
using Ham4Db.Functions.Work;
using Ham4Db.Storage;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;

namespace Ham4Db.Functions.Api;

/// <summary>Lists the managers, and forgets one that will not return.</summary>
internal sealed class ManagerEndpoints(ManagerHeartbeats managers, Leadership lead, FleetStore store, Audit audit)
    : IEndpointGroup
{
    public void Map(RouteGroupBuilder group)
    {
        group
            .MapGet("/managers", ListAsync)
            .Named("ListManagers", "The running managers, and those that are missing without having stopped.");
        group
            .MapDelete("/managers/{name}", ForgetAsync)
            .Named("ForgetManager", "Forgets a missing manager.", new() { Status = 204 });
    }

    private async Task<JsonHttpResult<IReadOnlyList<ManagerStateView>>> ListAsync(CancellationToken cancellationToken)
    {
        var probers = await ListProbersAsync(cancellationToken);
        return TypedResults.Json<IReadOnlyList<ManagerStateView>>(
            [
                .. Running()
                    .Select(manager =>
                        Describe(manager, isMissing: false) with
                        {
                            Clusters = probers.Count(name => name == manager.Name),
                        }
                    ),
                .. managers.Missing.Select(manager => Describe(manager, isMissing: true)),
            ],
            V2Json.Options
        );
    }

    private async Task<List<string>> ListProbersAsync(CancellationToken cancellationToken)
    {
        try
        {
            return (await store.Heartbeats.ListAsync(cancellationToken)).ConvertAll(heartbeat => heartbeat.Prober);
        }
        catch (StoreUnavailableException)
        {
            // The list of managers is needed most when the store is down.
            return [];
        }
    }

    private IReadOnlyList<ManagerRecord> Running() =>
        managers.IsShared ? managers.Living : [managers.Describe() with { Name = managers.ProcessName }];

    private ManagerStateView Describe(ManagerRecord manager, bool isMissing) =>
        new(
            manager.Name,
            manager.Address,
            isMissing,
            !managers.IsShared || manager.Name == lead.Holder?.Name,
            manager.Version,
            manager.At,
            manager.IsDiskFull,
            manager.IsOverloaded
        );

    private async Task<IResult> ForgetAsync(string name, HttpContext context, CancellationToken cancellationToken)
    {
        var manager = managers.Missing.FirstOrDefault(missing => missing.Name == name)
            ?? throw OperationException.NotFound($"No manager named {name} is missing.");
        await store.Managers.RemoveAsync(manager.Name, cancellationToken);
        await audit.WriteAsync(
            "forget-manager",
            "",
            null,
            context.Caller(),
            $"The manager at {manager.Address} was forgotten."
        );
        return TypedResults.NoContent();
    }
}
