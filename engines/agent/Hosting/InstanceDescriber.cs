using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Fencing;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;
using Ham4Db.Agent.Rebuilding;

namespace Ham4Db.Agent.Hosting;

/// <summary>Describes the instance, with the agent's own state added. Concurrent callers share one query.</summary>
internal sealed class InstanceDescriber(
    AgentOptions options,
    IDatabase database,
    IDataReplacement data,
    IdentityCheck identity,
    OperationDesk desk,
    WriteLease lease,
    ServerProcess process,
    DiskHistory disks,
    TimeProvider time
)
{
    // A database that is well again answers within it.
    private static readonly TimeSpan Moment = TimeSpan.FromMilliseconds(100);

    private readonly Lock _lock = new();
    private Task<Instance>? _look;
    private int _lookAfter;
    private long _silentSince;
    private Instance? _last;
    private long _lastAt;

    public Task<Instance> DescribeAsync(bool members, CancellationToken cancellationToken) =>
        DescribeAsync(new DescribeRequest { Members = members }, cancellationToken);

    public async Task<Instance> DescribeAsync(DescribeRequest request, CancellationToken cancellationToken)
    {
        var instance = request.Members
            ? await database.DescribeAsync(members: true, cancellationToken)
            : await ShareAsync(TimeSpan.FromMilliseconds(request.PatienceMs), cancellationToken);
        instance.NextStart = request.CheckStart ? await database.CheckStartAsync(request, cancellationToken) : null;
        instance.Disks.AddRange(disks.Describe());
        instance.Data = request.InspectData ? data.Inspect() : null;
        instance.Data?.CanRestore = options.Database.RestoreCommand.Count > 0;
        instance.Setup =
            request.InspectSetup && instance.Answers ? await database.InspectSetupAsync(cancellationToken) : null;
        if (instance.Data is not null && request.Member is not null)
        {
            instance.Data.IdentityProblem = await identity.FindProblemAsync(request.Member, cancellationToken) ?? "";
        }
        var state = desk.State;
        instance.Epoch = state.Epoch;
        instance.CanDemote = database.CanDemote;
        instance.Fenced |= state.FenceReason is not null;
        instance.FenceReason = state.FenceReason ?? instance.FenceReason;
        instance.Restored = state.FenceReason == OperationDesk.RestoredReason;
        instance.HalfBuilt = state.HalfBuiltBy is not null;
        instance.RunningOperation = desk.RunningId;
        instance.SelfFencingMs = (uint)FencingDecision.Bound(options.Fencing, lease.State).TotalMilliseconds;
        if (lease.State.IsSuspended)
        {
            instance.Notes.Add("The agent has suspended the server because its write lease expired.");
        }
        (_last, _lastAt) = (instance, time.GetTimestamp());
        return instance;
    }

    /// <summary>For those who may ask often: at most as old as a time.</summary>
    public async Task<Instance> DescribeAsync(TimeSpan age, CancellationToken cancellationToken) =>
        _last is { } last && time.GetElapsedTime(_lastAt) < age
            ? last
            : await DescribeAsync(members: false, cancellationToken);

    private async Task<Instance> ShareAsync(TimeSpan patience, CancellationToken cancellationToken)
    {
        var (look, silence) = Join();
        try
        {
            var wait =
                patience == TimeSpan.Zero ? Timeout.InfiniteTimeSpan
                : patience - silence > Moment ? patience - silence
                : Moment;
            return (await look.WaitAsync(wait, time, cancellationToken)).Clone();
        }
        catch (TimeoutException)
        {
            var instance = InstanceDescription.Begin(options, process.Read(), options.Database.Engine, time);
            (instance.Manager, instance.SystemIdentifier) = (
                _last?.Manager ?? options.Database.Manager,
                _last?.SystemIdentifier ?? ""
            );
            instance.Notes.Add($"The database has not responded for {patience.TotalSeconds:0.#} s or more.");
            return instance;
        }
    }

    private (Task<Instance> Look, TimeSpan Silence) Join()
    {
        lock (_lock)
        {
            // A look from before an action ended would tell its caller that nothing was done.
            var isOutdated = _lookAfter != desk.Ended;
            if (_look is null or { IsCompleted: true } || isOutdated)
            {
                if (
                    isOutdated
                    || _look
                        is not {
                            IsCompletedSuccessfully: true,
                            Result: { Answers: false, Process.Alive: true, LoginProblem: "" }
                        }
                )
                {
                    _silentSince = time.GetTimestamp();
                }
                _lookAfter = desk.Ended;
                // One caller's cancellation must not end the query for the others. The commands' own timeouts limit it.
                _look = database.DescribeAsync(members: false, CancellationToken.None);
            }

            return (_look, time.GetElapsedTime(_silentSince));
        }
    }
}
