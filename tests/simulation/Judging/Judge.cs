using System.Runtime.ExceptionServices;
using Ham4Db.Core;
using Ham4Db.Simulator.Engines;

namespace Ham4Db.Simulator.Judging;

/// <summary>Applies every rule to the servers' true state after each step, and to what the managers say.</summary>
internal sealed class Judge : IDisposable
{
    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan AskInterval = TimeSpan.FromSeconds(4);
    private static readonly TimeSpan SettleLimit = TimeSpan.FromSeconds(40);

    /// <summary>How long a cluster may take to converge after the last fault, beyond the tolerance.</summary>
    private static readonly TimeSpan ConvergenceLimit = TimeSpan.FromSeconds(45);

    /// <summary>How long a whole cluster may take to be shown as protected. Agents are inspected every 30 s.</summary>
    private static readonly TimeSpan ProtectionLimit = TimeSpan.FromSeconds(45);

    private readonly Damage _damage;
    private readonly WaitingRule _waiting;
    private readonly WriterRule _writers;
    private readonly LossRule _losses;
    private readonly PatienceRule _patience;
    private readonly OutageRule _outages;
    private readonly VerdictRule _verdicts;
    private readonly ConvergenceRule _convergence;
    private readonly PlacementRule _placement;
    private readonly RouteRule _routes;

    public Judge(Site site)
    {
        Truth = new Truth(site);
        _writers = new WriterRule(Truth);
        _losses = new LossRule(Truth);
        _patience = new PatienceRule(Truth);
        _damage = new Damage(Truth);
        _waiting = new WaitingRule(Truth, _damage, _losses);
        _outages = new OutageRule(Truth, _waiting);
        _verdicts = new VerdictRule(Truth, _waiting);
        _convergence = new ConvergenceRule(Truth, _losses, _waiting);
        _placement = new PlacementRule(Truth);
        _routes = new RouteRule(Truth);
        site.Application.Acknowledged += OnAcknowledged;
        site.World.ServerChanged += _outages.OnServerChanged;
        AppDomain.CurrentDomain.FirstChanceException += OnThrown;
        site.World.Scheduler.AfterStep = OnStep;
    }

    public Truth Truth { get; }

    public TimeSpan LongestDelay => _outages.LongestDelay;

    private Scheduler Scheduler => Truth.World.Scheduler;

    /// <summary>Waits until the managers know the whole cluster and its protection, and begins to watch.</summary>
    /// <returns>False if they never do.</returns>
    public async Task<bool> SettleAsync()
    {
        if (!await AwaitHealthAsync(SettleLimit, () => true))
        {
            return false;
        }

        if (Truth.Setup.IsPlaced)
        {
            await _placement.ApplyAsync();
            await Scheduler.UntilAsync(() => _placement.IsInPlace, SettleLimit);
            await Scheduler.DelayAsync(Truth.Notice);
            if (!await AwaitHealthAsync(Truth.Now + SettleLimit, () => _placement.IsInPlace))
            {
                return false;
            }
        }

        if (Truth.Setup.IsProtected && !await AwaitElectionsAsync())
        {
            return false;
        }

        Scheduler.Nature.Every(Tick, OnTick);
        Scheduler.Nature.Every(AskInterval, () => Scheduler.Observe(_verdicts.AskAsync()));
        return true;
    }

    private async Task<bool> AwaitElectionsAsync()
    {
        bool IsLinked() =>
            Truth.World.Servers.TrueForAll(server =>
                server.LedTerm is not null || (server.AgentLink is not null && server.Receiver.IsConnected)
            );
        await Scheduler.UntilAsync(IsLinked, SettleLimit);
        await Scheduler.DelayAsync(Truth.Notice);
        return await AwaitHealthAsync(Truth.Now + SettleLimit, IsLinked);
    }

    private async Task<bool> AwaitHealthAsync(TimeSpan end, Func<bool> isReady)
    {
        List<Verdict> verdicts = [];
        while (verdicts.Count < Truth.Setup.Managers || !verdicts.TrueForAll(IsSettled) || !isReady())
        {
            if (Truth.Now > end)
            {
                var kind = verdicts.TrueForAll(_verdicts.IsProtectionRight)
                    ? ViolationKind.FalseAlert
                    : ViolationKind.WrongProtection;
                Truth.Report(
                    isReady() ? kind : ViolationKind.WrongPlacement,
                    $"Before any fault, the verdict is {verdicts.FirstOrDefault()} It lacks: {string.Join(' ', verdicts.SelectMany(one => one.Lacks))}"
                );
                return false;
            }

            await Scheduler.DelayAsync(TimeSpan.FromSeconds(1));
            verdicts = await _verdicts.AskAsync();
        }

        Truth.Site.ClusterId = verdicts[0].ClusterId;
        return true;

        bool IsSettled(Verdict verdict) =>
            verdict.Members == Truth.Setup.SourceOf.Count
            && _convergence.Agrees(verdict)
            && _convergence.IsRouteRight
            && _verdicts.IsProtectionRight(verdict)
            && (
                !Truth.Setup.HasAgents
                || !verdict.Lacks.Intersect(["not-observed", "no-agent", "missing-witnesses"]).Any()
            );
    }

    /// <summary>Waits for the cluster to converge after the last fault, and judges the result.</summary>
    public async Task ConcludeAsync()
    {
        var end = Truth.Now + Truth.Setup.Tolerance + ConvergenceLimit;
        var wholeSince = Truth.Now;
        do
        {
            await Scheduler.DelayAsync(TimeSpan.FromSeconds(1));
            wholeSince = _convergence.IsClusterWhole ? wholeSince : Truth.Now;
        } while (Truth.Now < end && !await IsAtRestAsync(Truth.Now - wholeSince));

        var said = await _verdicts.HearAsync();
        _losses.Conclude(said);
        _verdicts.Conclude(said);
        _convergence.Conclude(said, Truth.Now - wholeSince);
        _placement.Conclude(Truth.Now - wholeSince);
        await AwaitProtectionAsync(said, wholeSince + ProtectionLimit);
    }

    private async Task AwaitProtectionAsync(Testimony said, TimeSpan end)
    {
        while (Truth.Now < end && _convergence.IsClusterWhole && !said.Verdicts.All(_convergence.HasProtection))
        {
            await Scheduler.DelayAsync(TimeSpan.FromSeconds(1));
            said = said with { Verdicts = await _verdicts.AskAsync() };
        }

        _convergence.ConcludeProtection(said);
    }

    public void Dispose() => AppDomain.CurrentDomain.FirstChanceException -= OnThrown;

    // Packets that a partition has dropped are sent again long after its end, so the round waits for them.
    private async Task<bool> IsAtRestAsync(TimeSpan wholeFor)
    {
        // A replica may lack the rows of the last gap, so only a longer time shows that it receives them.
        if (
            wholeFor <= Truth.Gap
            || !_convergence.IsRouteRight
            || !_convergence.AreEventsRight
            || (!_placement.IsInPlace && Truth.TakenOut.Count == 0)
            || Truth.World.Network.LateChanges > 0
        )
        {
            return false;
        }

        var verdicts = await _verdicts.AskAsync();
        return verdicts.Count == Truth.Setup.Managers && verdicts.TrueForAll(_convergence.Agrees);
    }

    private void OnTick()
    {
        _waiting.OnTick();
        _outages.OnTick();
    }

    private void OnStep(SimProcess actor)
    {
        if (Truth.World.HasChanged)
        {
            Truth.World.HasChanged = false;
            _patience.OnChange();
            _damage.OnChange();
            _losses.OnChange(actor);
            _outages.OnChange();
            _routes.OnChange();
            Truth.Site.Application.OnChange();
        }
    }

    private void OnAcknowledged(Acknowledgment commit)
    {
        Truth.Add(commit);
        _writers.OnAcknowledged(commit);
        _losses.OnAcknowledged(commit);
        _placement.OnAcknowledged(commit);
    }

    // The product catches many exceptions, so these are seen when they are thrown.
    private void OnThrown(object? sender, FirstChanceExceptionEventArgs thrown)
    {
        var exception = thrown.Exception;
        var isBug =
            exception is InvariantException or NullReferenceException or KeyNotFoundException or InvalidCastException;
        if (isBug || exception is NotSimulatedException)
        {
            var text =
                $"{Scheduler.Current.Name}: {exception.GetType().Name}: {exception.Message} {exception.StackTrace?.Split('\n')[0].Trim()}";
            Truth.Report(isBug ? ViolationKind.Assertion : ViolationKind.Simulator, text);
        }
    }
}
