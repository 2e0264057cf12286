using System.Globalization;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Work;
using static Ham4Db.Functions.Api.LegacyRoute;

namespace Ham4Db.Functions.Api;

/// <summary>Calls that operate on a single instance.</summary>
internal sealed class InstanceOperationCalls(
    OperationCalls calls,
    CallTargets targets,
    ErrantReporter errants,
    EngineRegistry engines
) : ILegacyRoutes
{
    private static readonly TimeSpan ConnectTimeout = TimeSpan.FromSeconds(3);

    private static readonly OperationForm[] Forms =
    [
        new("start-replica", "start-replica", "Replica started:"),
        new("stop-replica", "stop-replica", "Replica stopped:"),
        new("stop-replica-nice", "stop-replica-nice", "Replica stopped nicely:"),
        new("restart-replica", "restart-replica", "Replica restarted:"),
        new("reset-replica", "reset-replica", "Replica reset:"),
        new("detach-replica", "detach-replica", "Replica detached:"),
        new("detach-replica-master-host", "detach-replica", "Replica detached:"),
        new("reattach-replica", "reattach-replica", "Replica reattached:"),
        new("reattach-replica-master-host", "reattach-replica", "Replica reattached:"),
        new("skip-query", "skip-query", "Query skipped on"),
        new("enable-gtid", "enable-gtid", "Enabled GTID on"),
        new("disable-gtid", "disable-gtid", "Disabled GTID on"),
        new("gtid-errant-reset-master", "gtid-errant-reset-master", "Errant transactions forgotten on"),
        new(
            "gtid-errant-inject-empty",
            "gtid-errant-inject-empty",
            "Empty transactions injected for the errant ones of"
        ),
        new("flush-binary-logs", "flush-binary-logs", "Binary logs flushed on:"),
        new("enable-semi-sync-master", "enable-semi-sync-master", "Semi-sync master enabled:"),
        new("disable-semi-sync-master", "disable-semi-sync-master", "Semi-sync master disabled:"),
        new("enable-semi-sync-replica", "enable-semi-sync-replica", "Semi-sync replica enabled:"),
        new("disable-semi-sync-replica", "disable-semi-sync-replica", "Semi-sync replica disabled:"),
        new("set-read-only", "set-read-only", "Server set as read-only:"),
        new("set-writeable", "set-writeable", "Server set as writeable:", "force"),
        new("fence-writes", "fence-writes", "Writes fenced on"),
        new("unfence-writes", "unfence-writes", "Writes unfenced on", "force"),
        new("fence-all", "fence-all", "All clients fenced from"),
        new("unfence-all", "unfence-all", "Clients let in again on"),
        new("reclone", "reclone", "Copied anew:", "force"),
    ];

    public IEnumerable<LegacyRoute> Routes =>
        [
            .. Forms.SelectMany(form => Names(form.Path), (form, name) => Change(name + One, Run(form))),
            Change(
                $"purge-binary-logs{One}/{{logFile}}",
                Run(new("purge-binary-logs", "purge-binary-logs", "Binary logs purged on:", "logFile:file", "force"))
            ),
            Change($"kill-query{One}/{{process}}", Run(new("kill-query", "kill-query", "Killed query on", "process"))),
            Change($"delay-replication{One}/{{seconds}}", DelayAsync),
            Read($"locate-gtid-errant{One}", LocateErrantAsync),
            .. Names("restart-replica-statements").Select(name => Read(name + One, RestartStatementsAsync)),
        ];

    /// <summary>Runs one of the operations and answers with the instance as it is then.</summary>
    public Func<LegacyCall, Task<LegacyAnswer>> Run(OperationForm form) =>
        call => calls.OneAsync(call, form.Kind, request => $"{form.Done} {request.Instance}", Arguments(call, form));

    /// <summary>Delays a replica and answers with the seconds.</summary>
    public async Task<LegacyAnswer> DelayAsync(LegacyCall call)
    {
        var form = new OperationForm("delay-replication", "delay-replication", "Replication delayed:", "seconds");
        var answer = await Run(form)(call);
        return answer.Body is LegacyEnvelope { Code: "OK" } done
            ? LegacyAnswer.Ok(done.Message, int.Parse(call["seconds"], NumberStyles.None, CultureInfo.InvariantCulture))
            : answer;
    }

    /// <summary>Names the binary logs with errant transactions.</summary>
    public async Task<LegacyAnswer> LocateErrantAsync(LegacyCall call)
    {
        var files = await errants.LocateAsync((await targets.InstanceAsync(call)).Key, call.Cancellation);
        return LegacyAnswer.Ok("located errant GTID", files);
    }

    /// <summary>Tells the statements that would restart replication around another one. Changes nothing.</summary>
    public async Task<LegacyAnswer> RestartStatementsAsync(LegacyCall call)
    {
        var key = (await targets.InstanceAsync(call)).Key;
        await using var session = await engines.For(key).OpenUncheckedAsync(key, ConnectTimeout, call.Cancellation);
        return LegacyAnswer.Ok(
            $"Replication restart statements: {key}",
            await session.Binlog.GetRestartStatementsAsync(call.Query("q"), call.Cancellation)
        );
    }

    private static Dictionary<string, string> Arguments(LegacyCall call, OperationForm form) =>
        form
            .Arguments.Select(name => (Outer: name.Split(':')[0], Inner: name.Split(':')[^1]))
            .Select(name => (name.Inner, Value: call.Has(name.Outer) ? call[name.Outer] : call.Query(name.Outer)))
            .Where(argument => argument.Value.Length > 0)
            .ToDictionary(argument => argument.Inner, argument => argument.Value);

    private static IEnumerable<string> Names(string path)
    {
        // enable-semi-sync-replica never had the older word.
        var older = path.Contains("semi-sync", StringComparison.Ordinal)
            ? path
            : path.Replace("-replica", "-slave", StringComparison.Ordinal);
        return new[] { path, older }.Distinct();
    }
}
