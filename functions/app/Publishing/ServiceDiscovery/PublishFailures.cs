using System.Collections.Concurrent;
using Ham4Db.Functions.Fleet;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Publishing;

/// <summary>Records on each cluster's route why its keys are not published, for the health verdict.</summary>
internal sealed class PublishFailures(FleetStore store)
{
    private const string AllKeys = "";

    private readonly ConcurrentDictionary<(string Target, string Key), string> _causes = new();

    public void Note(IKeyValueTarget target, string cause, string key = AllKeys) => _causes[(target.Name, key)] = cause;

    public void Clear(IKeyValueTarget target, string key = AllKeys) => _causes.TryRemove((target.Name, key), out _);

    public async Task ReportAsync(IEnumerable<IKeyValueTarget> targets, CancellationToken cancellationToken)
    {
        var problems = _causes.IsEmpty ? [] : await FindAsync(targets, cancellationToken);
        foreach (var route in await store.Routes.ListAsync(cancellationToken))
        {
            var problem = problems.GetValueOrDefault(route.ClusterId, "");
            if (route.KeyProblem != problem)
            {
                await store.Routes.UpdateAsync(
                    route.ClusterId,
                    now => now with { KeyProblem = problem },
                    cancellationToken
                );
            }
        }
    }

    // A store that is down is a problem of the clusters whose latest change it has missed.
    private async Task<Dictionary<string, string>> FindAsync(
        IEnumerable<IKeyValueTarget> targets,
        CancellationToken cancellationToken
    )
    {
        Dictionary<string, string> problems = [];
        var rows = await store.PrimaryEndpoints.ListAsync(cancellationToken);
        foreach (var target in targets)
        {
            var published = await store.PublishedKeys.ListAsync(new RowRange(target.Name), cancellationToken);
            var given = published.Select(key => key.Row).ToHashSet();
            foreach (var row in rows)
            {
                var outage = given.Contains(row) ? null : _causes.GetValueOrDefault((target.Name, AllKeys));
                if ((_causes.GetValueOrDefault((target.Name, row.Key)) ?? outage) is { } cause)
                {
                    problems[row.ClusterId] = $"The key {row.Key} is not published: {cause.TrimEnd('.')}.";
                }
            }
        }

        return problems;
    }
}
