using Ham4Db.Simulator.Engines;
using Ham4Db.Simulator.Scenarios;
using Ham4Db.Simulator.Servers;

namespace Ham4Db.Simulator.Judging;

/// <summary>Commits wait for the right replicas, a standby site has one leader, and only an operator changes the site.</summary>
internal sealed class PlacementRule(Truth truth)
{
    private string _site = truth.Setup.SiteOf(1);

    /// <summary>Whether exactly the allowed replicas acknowledge, and one server of the standby site follows the primary.</summary>
    public bool IsInPlace => !truth.Setup.IsPlaced || (Replicas.All(IsRightAcknowledger) && HasOneLeader);

    private IEnumerable<Server> Replicas =>
        truth.World.Servers.Where(server => server.Receiver.Link?.Source == truth.Primary);

    private bool HasOneLeader =>
        truth.Setup.StandbyServers == 0
        || Replicas.Count(server => server.Host.IsAtSecondSite != truth.Primary.Host.IsAtSecondSite) == 1;

    /// <summary>Tells the managers the placement, as an operator would.</summary>
    public async Task ApplyAsync()
    {
        foreach (var body in ListRequests())
        {
            var response = await truth
                .Site.Managers[0]
                .CallAsync($"clusters/{truth.Site.ClusterId}/placement", body, TimeSpan.FromSeconds(10));
            if (response is not { Status: 200 })
            {
                truth.Report(
                    ViolationKind.WrongPlacement,
                    $"The placement {body} was refused: {System.Text.Encoding.UTF8.GetString(response?.Body ?? [])}"
                );
            }
        }
    }

    public void OnAcknowledged(Acknowledgment commit)
    {
        var site = truth.Setup.SiteOf(commit.Server.Number);
        if (site != _site && !truth.Happened(FaultKind.SwitchSite, FaultKind.LoseSite))
        {
            truth.Report(
                ViolationKind.WrongPlacement,
                $"{commit.Server} at the standby site became the primary without an operator."
            );
        }

        if (commit.Server.Number == truth.Setup.ReportingServer)
        {
            truth.Report(ViolationKind.WrongPlacement, $"{commit.Server} must never be promoted.");
        }

        _site = site;
    }

    public void Conclude(TimeSpan wholeFor)
    {
        if (wholeFor > truth.Notice + truth.Setup.Tolerance && truth.TakenOut.Count == 0 && !IsInPlace)
        {
            truth.Report(
                ViolationKind.WrongPlacement,
                "The wrong replicas acknowledge commits, or the standby site does not have one leader."
            );
        }
    }

    private IEnumerable<string> ListRequests()
    {
        foreach (var group in truth.World.Servers.GroupBy(server => DescribePlace(server.Number)))
        {
            var instances = string.Join(',', group.Select(server => $"\"{server.Key()}\""));
            yield return $$"""{"instances":[{{instances}}],{{group.Key}}}""";
        }

        if (truth.Setup.Zones.Count > 0)
        {
            yield return """{"acrossZones":true}""";
        }
    }

    private string DescribePlace(int number)
    {
        var setup = truth.Setup;
        string?[] members =
        [
            setup.Zones.Count > 0 ? $"\"zone\":\"{setup.Zones[number - 1]}\"" : null,
            setup.StandbyServers > 0 ? $"\"site\":\"{setup.SiteOf(number)}\"" : null,
            number == setup.PriorityServer ? "\"priority\":10" : null,
            number == setup.ReportingServer ? "\"neverPromote\":true,\"neverAcknowledge\":true" : null,
        ];
        return string.Join(',', members.OfType<string>());
    }

    private bool IsRightAcknowledger(Server replica)
    {
        var acknowledges = truth.Primary is WalServer primary
            ? primary.WaitsFor(replica)
            : replica.Receiver.Link!.Acknowledges;
        return acknowledges == truth.Setup.MayAcknowledge(replica.Number, truth.Primary.Number);
    }
}
