using Ham4Db.Cli.Client;
using Spectre.Console;

namespace Ham4Db.Cli.Rendering;

/// <summary>Recoveries, one a line.</summary>
internal static class RecoveriesView
{
    public static void Show(Screen screen, IReadOnlyList<RecoveryModel> recoveries)
    {
        if (recoveries.Count == 0)
        {
            screen.Line("No recoveries found.");
            return;
        }

        var table = new Table()
            .SimpleBorder()
            .AddColumns(
                "Started (UTC)",
                "ID",
                "Reason",
                "Old primary",
                "New primary",
                "Took",
                "Status",
                "Acknowledged",
                "Loss"
            );
        foreach (var recovery in recoveries)
        {
            table.AddRow(
                $"{recovery.StartedAt.UtcDateTime:yyyy-MM-dd HH:mm:ss}",
                SafeText.Markup(recovery.Uid),
                RecoveryView.Why(recovery),
                SafeText.Markup(recovery.Failed.ToString()),
                SafeText.Markup(recovery.Successor?.ToString()),
                recovery.Duration is { } duration ? Milliseconds.Text(duration) : "",
                RecoveryView.Status(recovery),
                recovery.Acknowledgement is { } ack ? SafeText.Markup($"{ack.By}: {ack.Comment}") : "no",
                Loss(recovery)
            );
        }

        screen.Write(table);
    }

    private static string Loss(RecoveryModel recovery) =>
        recovery.Plan?.Loss.Verdict switch
        {
            _ when recovery.Successor is null => "",
            "none" => "none found",
            "possible" => "[yellow]possible[/]",
            "known" => "[red]DATA LOST[/]",
            _ when recovery.Kind is "deadPrimary" or "plannedTakeover" => "unknown",
            _ => "",
        };
}
