using Ham4Db.Cli.Commands;
using Ham4Db.Cli.Rendering;
using Ham4Db.Topologies;

namespace Ham4Db.Cli.Demo;

/// <summary>The demo's entry point: starts the servers, fails each cluster over, and reports.</summary>
internal sealed class DemoTool : IDemoTool
{
    public async Task RunAsync(CliEnvironment environment, DemoOptions options, CancellationToken cancellationToken)
    {
        var screen = options.AsJson
            ? new Screen(environment.Error, isTerminal: false, environment.Variable)
            : new Screen(environment);
        List<DemoReport> reports = [];
        await using (var fleet = await StartAsync(environment, options, screen, cancellationToken))
        {
            foreach (var cluster in fleet.Clusters)
            {
                reports.Add(await PlayAsync(environment, options, fleet, cluster, screen, cancellationToken));
            }
            if (!options.IsOnce)
            {
                Conclude(environment, options, reports, screen);
                await ServeAsync(fleet, screen, cancellationToken);
                return;
            }
        }

        Conclude(environment, options, reports, screen);
    }

    private static async Task<DemoFleet> StartAsync(
        CliEnvironment environment,
        DemoOptions options,
        Screen screen,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var fleet = await screen.BusyAsync("Looking for the database server", progress =>
                DemoFleet.StartAsync(options, environment, progress, cancellationToken)
            );
            var servers = string.Join(
                ", five of ",
                fleet.Clusters.Select(cluster => $"{cluster.EngineName} {cluster.Version}")
            );
            screen.Line(SafeText.Markup($"Five servers of {servers}, and Ham4Db on {fleet.Address}"));
            return fleet;
        }
        catch (TopologyException exception)
        {
            throw new CliException(ExitCodes.Failed, exception.Message, exception);
        }
    }

    private static async Task<DemoReport> PlayAsync(
        CliEnvironment environment,
        DemoOptions options,
        DemoFleet fleet,
        DemoCluster cluster,
        Screen screen,
        CancellationToken cancellationToken
    )
    {
        var run = new DemoRun(options, fleet, cluster, screen);
        try
        {
            await run.RunAsync(cancellationToken);
            return run.Report;
        }
        catch (Exception exception) when (exception is DemoFailedException or CliException or TopologyException)
        {
            if (run.Report.Timeline.Count > 0)
            {
                TimelineView.Show(screen, run.Report.Timeline);
            }
            if (options.AsJson)
            {
                await environment.Output.WriteLineAsync(
                    (run.Report with { Problem = exception.Message }).ToJson(),
                    CancellationToken.None
                );
            }
            throw new CliException(ExitCodes.Failed, exception.Message, exception);
        }
    }

    private static void Conclude(
        CliEnvironment environment,
        DemoOptions options,
        List<DemoReport> reports,
        Screen screen
    )
    {
        foreach (var report in reports)
        {
            screen.Line(
                $"write outage{(reports.Count > 1 ? $" of {report.Engine}" : "")}: {Milliseconds.Text(report.WriteOutageMilliseconds)}"
            );
        }
        if (options.AsJson)
        {
            environment.Output.WriteLine(
                reports is [var only] ? only.ToJson() : $"[{string.Join(",", reports.Select(r => r.ToJson()))}]"
            );
        }
    }

    private static async Task ServeAsync(DemoFleet fleet, Screen screen, CancellationToken cancellationToken)
    {
        var api = fleet.Address.ToString().TrimEnd('/');
        var prefix = api == ClientCommand.DefaultApi ? "" : $"HAM4DB_API={api} ";
        screen.Line(
            SafeText.Markup($"Serving on {api} until Ctrl-C. In another terminal: {prefix}./ham4db topology shop")
        );
        try
        {
            await fleet.WaitAsync(cancellationToken);
        }
        catch (OperationCanceledException) when (cancellationToken.IsCancellationRequested)
        {
            // Ctrl-C is how it is meant to end.
        }
    }
}
