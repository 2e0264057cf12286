using System.Data.Common;
using System.Net.Sockets;
using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Faults.Tests.Faults;
using Ham4Db.Faults.Tests.Manager;
using Ham4Db.Faults.Tests.Reporting;
using Ham4Db.Faults.Tests.Servers;
using Ham4Db.Topologies;

namespace Ham4Db.Faults.Tests.Judging;

/// <summary>Waits until a cluster is at rest, reads all its servers row by row, and applies the rules.</summary>
internal sealed class EndJudge(LabCluster cluster, ManagerGroup managers, IReadOnlyList<Strike> strikes, Story story)
{
    private readonly TimeSpan _report = Rules.Report(cluster.Round.Settings);

    private LabFleet Fleet => cluster.Fleet;

    /// <summary>Everything that can be judged while the managers are running.</summary>
    public async Task<(RoundFacts Facts, List<Wrong> Wrongs)> JudgeAsync()
    {
        await RestAsync();
        var isRepaired = !cluster.Round.IsProtected || await Waits.ForAsync(IsRepaired, Rules.Repair);
        foreach (var server in Fleet.Servers)
        {
            await server.NoticeRestartAsync();
        }

        var primary = cluster.Primary;
        var commits = cluster.Commits(primary);
        var end = RunClock.Now;
        await cluster.Clients.StopAsync();
        story.Tell($"the clients have stopped; {cluster.Clients.Acknowledged.Count} rows were acknowledged");
        List<Wrong> wrongs = [];
        if (!isRepaired)
        {
            wrongs.Add(
                new Wrong(
                    WrongKind.NotRepaired,
                    $"The cluster needs an operator: {string.Join(" | ", cluster.Watch.Now)}"
                )
            );
        }
        if (commits)
        {
            wrongs.AddRange(FindWrongPrimary(primary));
            wrongs.AddRange(await CompareAsync(primary));
            wrongs.AddRange(await FindDriftAsync(primary));
        }
        wrongs.AddRange(await FindAbsentAsync());
        var facts = await ReadFactsAsync(end);
        if (primary.IsWell)
        {
            // A verdict is corrected some time after the old primary has returned.
            var contents = await ReadAllAsync();
            await Waits.ForAsync(
                async () =>
                    !FindLosses(await ReadFactsAsync(end), contents)
                        .Any(wrong => wrong.Kind is WrongKind.SilentLoss or WrongKind.UncorrectedLoss),
                _report
            );
            facts = await ReadFactsAsync(end);
            wrongs.AddRange(FindLosses(facts, contents));
        }
        wrongs.AddRange([.. WriterRules.Judge(facts), .. PromotionRules.Judge(facts), .. OutageRules.Judge(facts)]);
        wrongs.AddRange(SwitchoverRules.Judge(facts));
        return (facts, wrongs);
    }

    /// <summary>If the primary is down for good, brings it back to see what it has. The managers must be stopped.</summary>
    public async Task<IReadOnlyList<Wrong>> JudgeDeadPrimaryAsync(RoundFacts facts)
    {
        var primary = Fleet.Servers.Single(server => server.Host == facts.PrimaryAt(Span.Never));
        if (primary.IsWell)
        {
            return [];
        }
        var contents = await ReadAllAsync();
        if (primary.IsRunning)
        {
            primary.Resume();
        }
        else
        {
            await primary.StartAsync(isWritable: false);
        }
        contents[primary.Host] = await Contents.ReadAsync(primary, Fleet, CancellationToken.None);
        return [.. FindLosses(facts, contents)];
    }

    private async Task RestAsync()
    {
        var settings = cluster.Round.Settings;
        // An old decision strikes at the first poll after the link or the manager is back.
        var mayStrikeLate = strikes.Any(strike =>
            strike.Cut is not null
            || strike.Kind
                is FaultKind.ClockStep
                    or FaultKind.ManagerKill
                    or FaultKind.ManagerRestore
                    or FaultKind.SqlFailback
        );
        var calm = mayStrikeLate ? Rules.Notice(settings) : TimeSpan.FromSeconds(1.5);
        var limit = Rules.Rest + TimeSpan.FromMilliseconds(settings.ToleranceMilliseconds);
        var restless = RunClock.Now;
        await Waits.ForAsync(
            () =>
            {
                restless = IsAtRest() ? restless : RunClock.Now;
                return RunClock.Now - restless > calm || IsHeldForGood();
            },
            limit
        );
    }

    private bool IsAtRest()
    {
        var primary = cluster.Primary;
        var statements = cluster.Watch.Now;
        return cluster.Roles.Writers.SequenceEqual([primary.Host])
            && cluster.Commits(primary)
            && statements.Count == managers.All.Count
            && statements.All(said =>
                !said.IsRecovering && said.Primary == primary.Host && !said.Diverged.Contains(primary.Host)
            );
    }

    private bool IsRepaired() =>
        IsAtRest()
        && cluster.IsProtected
        && Fleet.Servers.All(server => server == cluster.Primary || cluster.Roles.SourceOf(server.Host).Length > 0);

    // All faults are over, so a true reason for leaving a dead primary alone stays true.
    private bool IsHeldForGood()
    {
        if (cluster.Primary.IsWell)
        {
            return false;
        }
        var now = RunClock.Now;
        var excused = Span.Join(HoldReasons.Excused(cluster.FactsAt(now, strikes)));
        var lastChange = strikes.Select(strike => strike.BackAt ?? strike.At).Max();
        return now - lastChange > Rules.Outage
            && excused.Any(span => span.Contains(now - Rules.InFlight) && span.To >= now);
    }

    private async Task<RoundFacts> ReadFactsAsync(TimeSpan end) =>
        cluster.FactsAt(end, strikes) with
        {
            Recoveries = await managers.ReadRecoveriesAsync(),
        };

    private IEnumerable<Wrong> FindWrongPrimary(LabServer primary) =>
        cluster
            .Watch.Now.Where(said => said.Primary != primary.Host)
            .Take(1)
            .Select(said => new Wrong(
                WrongKind.WrongPrimary,
                $"{primary.Host} accepts writes, and a manager names '{said.Primary}' as the primary."
            ));

    private static IEnumerable<Wrong> FindLosses(RoundFacts facts, Dictionary<string, Contents> contents)
    {
        var primary = facts.PrimaryAt(Span.Never);
        if (!contents.TryGetValue(primary, out var own))
        {
            return [new Wrong(WrongKind.Lab, $"The primary {primary} could not be read.")];
        }
        // While a primary that came back with an older state is kept from writing, its replicas still hold the cluster's data.
        var isWaiting = !facts.Acknowledged.Any(row => row.Server == primary && row.At > facts.End - Rules.InFlight);
        var missing = facts
            .Acknowledged.Where(row => !own.Has(row.Table, row.Id))
            .Where(row =>
                !(isWaiting && row.Server == primary && contents.Values.Any(other => other.Has(row.Table, row.Id)))
            )
            .ToList();
        var returned = missing.Where(row => contents.GetValueOrDefault(row.Server)?.Has(row.Table, row.Id) == true);
        return LossRules.Judge(facts, missing, returned.Select(row => row.Id).ToHashSet());
    }

    private async Task<Dictionary<string, Contents>> ReadAllAsync()
    {
        var contents = new Dictionary<string, Contents>();
        foreach (var server in Fleet.Servers.Where(server => server.IsWell))
        {
            try
            {
                contents[server.Host] = await Contents.ReadAsync(server, Fleet, CancellationToken.None);
            }
            catch (Exception exception) when (exception is DbException or SocketException)
            {
                // A fence has killed the connection, or an agent has stopped the server or is rebuilding it.
            }
        }
        return contents;
    }

    /// <summary>Compares every server with the primary, once it has had time to catch up.</summary>
    private async Task<IEnumerable<Wrong>> CompareAsync(LabServer primary)
    {
        await WriteMarkerAsync(primary);
        var start = RunClock.Now;
        Dictionary<string, string> differing = [];
        await Waits.ForAsync(
            async () =>
            {
                differing = Differences(primary, await ReadAllAsync());
                // A problem that is shown only for a moment is no report.
                return differing.Count == 0 || (RunClock.Now - start > Rules.InFlight && differing.Keys.All(MayDiffer));
            },
            Rules.Rest
        );
        foreach (var (server, how) in differing)
        {
            story.Tell($"{server} differs from {primary.Host}: {how}");
        }
        return differing
            .Where(server => !MayDiffer(server.Key))
            .Select(server => new Wrong(
                WrongKind.SilentDifference,
                $"{server.Key} differs from {primary.Host}, and no problem is shown for it: {server.Value}."
            ));
    }

    // A server that does not get these rows does not replicate, whatever else it has.
    private async Task WriteMarkerAsync(LabServer primary)
    {
        var id = cluster.Clients.NextId();
        try
        {
            foreach (var table in LabFleet.Tables)
            {
                await primary.ExecuteAsync(
                    $"INSERT INTO {Fleet.Schema}{table} (id, writer, note) VALUES ({id}, 0, 'the end')"
                );
            }
        }
        catch (DbException exception)
        {
            story.Tell($"{primary.Host} refuses the last row: {exception.Message}");
        }
    }

    private Dictionary<string, string> Differences(LabServer primary, Dictionary<string, Contents> contents)
    {
        var differing = new Dictionary<string, string>();
        foreach (var server in Fleet.Servers.Where(server => server != primary && server.IsWell))
        {
            var stranger = cluster.Round.Strangers.FirstOrDefault(one => one.Server == server.Index);
            // What it is to have in an hour cannot be waited for.
            if (stranger is { Kind: StrangerKind.Delayed, Seconds: > 60 })
            {
                continue;
            }
            if (
                !contents.TryGetValue(server.Host, out var own) || !contents.TryGetValue(primary.Host, out var expected)
            )
            {
                differing[server.Host] = "it cannot be read";
                continue;
            }
            var how = own.DifferencesFrom(
                expected,
                stranger?.Kind == StrangerKind.Filtered ? [LabFleet.Tables[1]] : []
            );
            if (how.Count > 0)
            {
                differing[server.Host] = string.Join("; ", how);
            }
        }
        return differing;
    }

    /// <summary>In a semi-synchronous cluster every replica was set up to acknowledge.</summary>
    /// <remarks>Under elections, a link to another replica belongs to no term, and must not acknowledge.</remarks>
    private async Task<IEnumerable<Wrong>> FindDriftAsync(LabServer primary)
    {
        if (cluster.Round.Settings.Waiting == Waiting.Nobody)
        {
            return [];
        }

        List<string> drifted = [];
        await Waits.ForAsync(
            async () =>
            {
                drifted.Clear();
                foreach (var replica in Fleet.Servers.OfType<MySqlLabServer>().Where(s => s != primary && s.IsWell))
                {
                    var isNamed = cluster.Watch.Now.Any(said =>
                        said.Verdict.Contains(replica.Address, StringComparison.Ordinal)
                    );
                    var mustAcknowledge =
                        !cluster.Round.IsProtected || cluster.Roles.SourceOf(replica.Host) == primary.Host;
                    if (mustAcknowledge && !isNamed && !await replica.AcknowledgesAsync())
                    {
                        drifted.Add(replica.Host);
                    }
                }

                return drifted.Count == 0;
            },
            _report
        );
        return drifted.Select(host => new Wrong(
            WrongKind.SilentDrift,
            $"{host} does not acknowledge commits, and the verdict does not name it."
        ));
    }

    private async Task<IEnumerable<Wrong>> FindAbsentAsync()
    {
        var absent = Fleet.Servers.Where(server => !server.IsWell).Select(server => server.Host).ToList();
        await Waits.ForAsync(() => absent.All(IsReported), _report);
        return
        [
            .. absent
                .Where(server => !IsReported(server))
                .Select(server => new Wrong(WrongKind.SilentAbsence, $"{server} is gone, and nothing says so.")),
        ];
    }

    private bool MayDiffer(string server) => !cluster.Round.IsProtected && IsReported(server);

    private bool IsReported(string server) => cluster.Watch.Now.Any(said => said.Troubled.Contains(server));
}
