using System.Data.Common;
using System.Text.Json;
using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Faults.Tests.Manager;
using Ham4Db.Faults.Tests.Reporting;
using Ham4Db.Faults.Tests.Servers;
using Ham4Db.Faults.Tests.Workload;
using Ham4Db.Topologies;

namespace Ham4Db.Faults.Tests.Judging;

/// <summary>Waits until a fleet is at rest, and then compares all servers row by row, and with what the product says of them.</summary>
internal sealed class EndJudge(
    Round round,
    LabFleet fleet,
    ReignWatch reigns,
    ManagerApi api,
    ManagerWatch watch,
    Story story
)
{
    /// <summary>The product sees everybody once a poll, and may need a second look.</summary>
    private readonly TimeSpan _said = TimeSpan.FromSeconds(5 + (2 * round.Settings.PollSeconds));

    /// <summary>Returns when for a while one server has taken writes and the product has had nothing to do, or when that took too long.</summary>
    /// <returns>The primary that clients write to; null for none, or several.</returns>
    public async Task<LabServer?> RestAsync(Clients clients)
    {
        var since = RunClock.Now;
        for (var end = since + Rules.Rest; RunClock.Now < end; await Task.Delay(50))
        {
            if (!IsAtRest(clients))
            {
                since = RunClock.Now;
            }
            else if (RunClock.Now - since > Rules.Calm)
            {
                break;
            }
        }

        // One whose commits hang is none.
        return reigns.Primaries is [var only] && Writes(clients, only) ? only : null;
    }

    /// <summary>Compares everybody with the primary, once they have had the time to catch up.</summary>
    public async Task<(Contents Primary, IReadOnlyList<Wrong> Wrongs)> CompareAsync(LabServer primary, long marker)
    {
        // Who does not get these does not replicate, whatever else it has.
        foreach (var table in LabFleet.Tables)
        {
            await primary.ExecuteAsync(
                $"INSERT INTO {fleet.Schema}{table} (id, writer, note) VALUES ({marker}, 0, 'the end')"
            );
        }
        var (first, differing) = (RunClock.Now, new Dictionary<LabServer, string>());
        var contents = await Contents.ReadAsync(primary, fleet, CancellationToken.None);
        for (var end = first + Rules.Rest; RunClock.Now < end; await Task.Delay(300))
        {
            // A job of the database may still write.
            contents = await Contents.ReadAsync(primary, fleet, CancellationToken.None);
            differing = await DifferingAsync(primary, contents);
            // Nobody waits for those who are said to be apart.
            if (differing.Count == 0 || (RunClock.Now - first > _said && await SilentAsync(differing.Keys) is []))
            {
                break;
            }
        }

        foreach (var (server, how) in differing)
        {
            story.Tell($"{server.Name} differs from {primary.Name}: {how}");
        }
        var silent = await SilentAsync(differing.Keys);
        return (
            contents,
            [
                .. silent.Select(server => new Wrong(
                    WrongKind.SilentDifference,
                    $"{server.Name} is not like {primary.Name}, and nothing says so: {differing[server]}."
                )),
            ]
        );
    }

    /// <summary>Servers that are gone without a word.</summary>
    public async Task<IReadOnlyList<Wrong>> FindAbsentAsync()
    {
        var absent = fleet.Servers.Where(server => !server.IsWell).ToList();
        for (var end = RunClock.Now + _said; absent.Count > 0 && RunClock.Now < end; await Task.Delay(300))
        {
            absent = [.. await SilentAsync(absent)];
        }
        return
        [
            .. absent.Select(server => new Wrong(
                WrongKind.SilentAbsence,
                $"{server.Name} is gone, and nothing says so."
            )),
        ];
    }

    private bool IsAtRest(Clients clients) =>
        reigns.Primaries is [var primary]
        && watch.Now is { IsRecovering: false } said
        && said.Primary == primary.Address
        // Another is about to get the role.
        && !said.Findings.Any(finding => finding.StartsWith("outdatedPrimary", StringComparison.Ordinal))
        && Writes(clients, primary);

    private static bool Writes(Clients clients, LabServer primary) =>
        clients.Acknowledged is [.., var last]
        && last.Server == primary.Index
        && last.At > RunClock.Now - TimeSpan.FromSeconds(1);

    /// <summary>Those of whom the product says nothing that is out of order.</summary>
    private async Task<IReadOnlyList<LabServer>> SilentAsync(IEnumerable<LabServer> servers)
    {
        List<LabServer> silent = [];
        foreach (var server in servers)
        {
            if (await api.FindClusterAsync(server.Address) is not { } detail || !Told(detail, server))
            {
                silent.Add(server);
            }
        }

        return silent;
    }

    private static bool Told(JsonElement detail, LabServer server)
    {
        var member = detail
            .Items("members")
            .FirstOrDefault(m => ManagerJson.Address(m.GetProperty("key")) == server.Address);
        return member.Items("problems").Any()
            || member.Text("errantGtidSet").Length > 0
            || member.Text("lastCheckError").Length > 0
            || member.Text("downtime").Length > 0
            || detail
                .GetProperty("state")
                .Items("demoted")
                .Any(demoted => ManagerJson.Address(demoted.GetProperty("key")) == server.Address)
            || detail
                .GetProperty("cluster")
                .Items("findings")
                .Any(finding =>
                    ManagerJson.Address(finding.GetProperty("instance")) == server.Address
                    && (finding.Text("code") != "noProblem" || finding.Items("warnings").Any())
                );
    }

    private async Task<Dictionary<LabServer, string>> DifferingAsync(LabServer primary, Contents contents)
    {
        var differing = new Dictionary<LabServer, string>();
        foreach (var server in fleet.Servers.Where(server => server != primary && server.IsWell))
        {
            var stranger = round.Strangers.FirstOrDefault(one => one.Server == server.Index);
            // What it is to have in an hour cannot be waited for.
            if (stranger is { Kind: StrangerKind.Delayed, Seconds: > 60 })
            {
                continue;
            }
            try
            {
                var own = await Contents.ReadAsync(server, fleet, CancellationToken.None);
                var how = own.DifferencesFrom(
                    contents,
                    stranger?.Kind == StrangerKind.Filtered ? [LabFleet.Tables[1]] : []
                );
                if (how.Count > 0)
                {
                    differing[server] = string.Join("; ", how);
                }
            }
            catch (DbException exception)
            {
                differing[server] = $"it cannot be read: {exception.Message}";
            }
        }

        return differing;
    }
}
