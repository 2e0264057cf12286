using System.Globalization;
using Ham4Db.Agent.Protocol;
using Ham4Db.Agents;
using Ham4Db.Core.Gtid;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Action = Ham4Db.Agent.Protocol.Action;

namespace Ham4Db.Engines.PostgreSql.SetBack;

/// <summary>Sets a former primary back by the agent on its host: <c>pg_rewind</c> where that can be, else a base backup.</summary>
/// <param name="client">Speaks to agents.</param>
/// <param name="directory">Knows where they are.</param>
public sealed class PostgreSqlSetBack(AgentClient client, IAgentDirectory directory)
    : AgentSetBack(Engine.Postgresql, client, directory)
{
    private static readonly TimeSpan FirstReadTime = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan ReadTime = TimeSpan.FromMinutes(3);
    private static readonly TimeSpan AnswerTime = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan HoldTime = TimeSpan.FromSeconds(5);

    /// <summary>Shuts primaries down through the same agents.</summary>
    public ICleanShutdown CleanShutdown { get; } = new AgentShutdown(client, directory);

    /// <inheritdoc/>
    public override async Task<OwnTransactions> ReadOwnAsync(
        InstanceSnapshot old,
        InstanceSnapshot successor,
        SetBackOrder order,
        CancellationToken cancellationToken
    )
    {
        if (
            !GtidSet.TryParse(old.GtidKind, old.ExecutedGtidSet, out var had)
            || had is not WalSet { IsEmpty: false } own
            || !GtidSet.TryParse(successor.GtidKind, successor.ExecutedGtidSet, out var has)
            || has is not WalSet theirs
        )
        {
            return new OwnTransactions(
                null,
                AreBeforeRestart: false,
                "the point at which its WAL diverged from its successor's is unknown"
            );
        }
        if (theirs.Timeline <= own.Timeline || theirs.EndOf(own.Timeline) is not { } fork)
        {
            return new OwnTransactions(
                await CountOnOtherTimelineAsync(old.Key, own, theirs, order, cancellationToken),
                AreBeforeRestart: false,
                $"it is on timeline {own.Timeline}, which is not in the history of {successor.Key}"
            );
        }
        // What it wrote since it came back with an older state stands at places where its successor has something else.
        if (order.StartedBehind)
        {
            fork = (ulong)old.StartPosition.Position;
        }
        else if (
            await DescribeAsync(old.Key, cancellationToken) is { WalEnd: { } end }
            && (end.Timeline, end.Position) == (own.Timeline, fork)
        )
        {
            return new OwnTransactions(0, AreBeforeRestart: true, "the new primary has all of its WAL")
            {
                ReachesFork = true,
            };
        }
        var part = await ReadLogAsync(old.Key, own.Timeline, fork, cancellationToken);
        var place = $"beyond {WalSet.Position(fork)} of timeline {own.Timeline}";
        // Less than it told when it ran: files are missing.
        if (!part.Whole || part.End < own.End)
        {
            return new OwnTransactions(
                null,
                AreBeforeRestart: false,
                $"its WAL {place} can be read up to {WalSet.Position(part.End)} only"
            );
        }
        if (part.Commits == 0)
        {
            return new OwnTransactions(0, AreBeforeRestart: true, $"it has no transaction {place}")
            {
                ReachesFork =
                    !order.StartedBehind
                    && (part.End > fork || await EndsAtAsync(old.Key, own.Timeline, fork, cancellationToken)),
            };
        }
        var since =
            part.CommitsSinceStart > 0
                ? string.Create(CultureInfo.InvariantCulture, $", {part.CommitsSinceStart} of them since it restarted")
                : "";
        return new OwnTransactions(
            (long)part.Commits,
            part.CommitsSinceStart == 0 && (part.StartedAgain || part.FoundDown),
            string.Create(
                CultureInfo.InvariantCulture,
                $"it has {part.Commits} transactions {place}{since}, the first: {Clean(part.FirstCommit)}"
            )
        );
    }

    /// <summary>Lets a source's commits wait for a standby of a name too; null where nobody can.</summary>
    public Func<InstanceKey, string, CancellationToken, Task>? AdmitAsync { get; set; }

    /// <summary>Completes a source's settings once a standby streams from it.</summary>
    internal Func<InstanceKey, InstanceKey, CancellationToken, Task>? FinishAsync { get; set; }

    /// <inheritdoc/>
    public override async Task<IReadOnlyList<string>> FollowAsync(
        InstanceKey key,
        InstanceKey source,
        SetBackOrder order,
        TimeSpan limit,
        CancellationToken cancellationToken
    )
    {
        // Its agent calls it by the node's name at its source. Beforehand: whoever waits for the end may be gone by then.
        if (AdmitAsync is { } admit)
        {
            await admit(source, (await DescribeAsync(key, cancellationToken)).NodeName, cancellationToken);
        }
        var warnings = await base.FollowAsync(key, source, order, limit, cancellationToken);
        if (FinishAsync is { } finish)
        {
            await finish(source, key, cancellationToken);
        }

        return warnings;
    }

    /// <inheritdoc/>
    public override async Task CompleteAsync(InstanceKey key, InstanceKey source, CancellationToken cancellationToken)
    {
        if (AdmitAsync is { } admit)
        {
            await admit(source, (await DescribeAsync(key, cancellationToken)).NodeName, cancellationToken);
        }
        if (FinishAsync is { } finish)
        {
            await finish(source, key, cancellationToken);
        }
    }

    /// <inheritdoc/>
    public override Task HoldAsync(InstanceKey key, SetBackOrder order, CancellationToken cancellationToken) =>
        ActAsync(key, order, new() { Action = Action.Hold }, HoldTime, cancellationToken);

    /// <inheritdoc/>
    public override async Task ReleaseAsync(InstanceKey key, SetBackOrder order, CancellationToken cancellationToken)
    {
        var instance = await Client.DescribeAsync(AgentOf(key), AnswerTime, HoldTime, cancellationToken);
        if (instance.CanDemote)
        {
            await ActAsync(key, order, new() { Action = Action.Resume }, ReadTime, cancellationToken);
        }
    }

    /// <summary>Removes the fence of a running primary that is no longer demoted, so that it restarts as a primary.</summary>
    internal async Task UnfencePrimaryAsync(InstanceKey key, CancellationToken cancellationToken)
    {
        if (WhyNot(key) is not null)
        {
            return;
        }

        var instance = await Client.DescribeAsync(AgentOf(key), members: false, AnswerTime, cancellationToken);
        if (instance is { Fenced: true, Answers: true, Role: Role.Primary, RunningOperation: "" })
        {
            var order = new SetBackOrder("accept", (long)instance.Epoch, "its demotion has ended");
            await ActAsync(key, order, new() { Action = Action.Unfence }, HoldTime, cancellationToken);
        }
    }

    /// <inheritdoc/>
    protected override ActRequest BuildFrom(InstanceKey source)
    {
        var request = base.BuildFrom(source);
        (request.SourceHost, request.SourcePort) = (source.Host, source.Port);
        return request;
    }

    // A site that is cut off can fail over by itself. No count allows a rewind there, so none is reported as 0.
    private async Task<long?> CountOnOtherTimelineAsync(
        InstanceKey key,
        WalSet own,
        WalSet theirs,
        SetBackOrder order,
        CancellationToken cancellationToken
    )
    {
        if (
            order.StartedBehind
            || !own.DivergesFrom(theirs)
            || own.Subtract(theirs) is not WalSet { Start: var (timeline, fork) }
        )
        {
            return null;
        }

        var part = await ReadLogAsync(key, timeline, fork, cancellationToken);
        return part is { Whole: true, Commits: > 0 } ? (long)part.Commits : null;
    }

    // Most logs are short, and a lost request must not hold up the rejoin for as long as a large log may take.
    private async Task<LogPart> ReadLogAsync(
        InstanceKey key,
        uint timeline,
        ulong from,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await Client.ReadLogAsync(AgentOf(key), timeline, from, FirstReadTime, cancellationToken);
        }
        catch (InstanceUnreachableException exception) when (exception.Failure.Kind == ProbeFailureKind.Timeout)
        {
            return await Client.ReadLogAsync(AgentOf(key), timeline, from, ReadTime, cancellationToken);
        }
    }

    private static string Clean(string text)
    {
        var line = new string([.. text.Select(c => char.IsControl(c) ? ' ' : c)]);
        return line.Length <= 100 ? line : line[..100];
    }

    // Seen from the fork, WAL that ends exactly there looks like that of an older copy. Its last records tell them apart.
    private async Task<bool> EndsAtAsync(
        InstanceKey key,
        uint timeline,
        ulong fork,
        CancellationToken cancellationToken
    )
    {
        const ulong SmallestSegment = 1 << 20;
        const ulong LongestTail = 64 << 10;
        var from = fork - 1 - Math.Min((fork - 1) % SmallestSegment, LongestTail);
        try
        {
            var tail = await ReadLogAsync(key, timeline, from, cancellationToken);
            return tail is { Whole: true, Records: > 0 } && tail.End == fork;
        }
        catch (InstanceOperationException)
        {
            // The loss then stays possible, which must not hold up the rejoin.
            return false;
        }
    }
}
