using System.Globalization;
using Ham4Db.Cli.Client;

namespace Ham4Db.Cli.Rendering;

/// <summary>The sites of a cluster, with the zones and rules of their servers.</summary>
internal static class SitesView
{
    public static void Show(Screen screen, SitesModel model)
    {
        RowsView.Lines(screen, model.Sites.Select(Describe));
        screen.Line($"Acknowledgment across zones: {(model.AcrossZones ? "on" : "off")}");
        RowsView.Show(
            screen,
            "",
            ["Server", "Site", "Zone", "Priority", "Promote", "Acknowledge"],
            model.Sites.SelectMany(site => site.Servers.Select(server => Row(site, server)))
        );
    }

    private static string Describe(SiteModel site) =>
        site switch
        {
            { IsActive: true } => $"{site.Name}: active, with the primary {site.Leader}.",
            { Leader: null } or { Unreplicated: null } =>
                $"{site.Name}: standby. What its promotion would lose is unknown.",
            { Unreplicated: "" } =>
                $"{site.Name}: standby, led by {site.Leader}. It has all that the primary had at its last probe.",
            _ => $"{site.Name}: standby, led by {site.Leader}. Its promotion would lose {site.Unreplicated}.",
        };

    private static string?[] Row(SiteModel site, PlacedServerModel server) =>
        [
            $"{server.Key}",
            site.Name,
            server.Zone,
            server.Priority.ToString(CultureInfo.InvariantCulture),
            server.NeverPromote ? "never" : "allow",
            server.NeverAcknowledge ? "never" : "allow",
        ];
}
