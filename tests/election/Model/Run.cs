namespace Ham4Db.Election.Tests.Model;

/// <summary>
/// One seeded run: a storm of faults under two managers, then a calm in which one host stays silent, and then one in which
/// every host is back. Commits must never be lost, and writes must return in each calm.
/// </summary>
internal sealed class Run
{
    private const int StormLength = 30_000;
    private const int CalmLength = 60_000;

    private readonly List<string>? _transcript;
    private readonly Faults _faults;
    private readonly List<ClusterRules> _rules = [];
    private ModelManager? _lastManager;

    public Run(int seed, Flaw flaw = Flaw.None, List<string>? transcript = null, Habits? habits = null)
    {
        Random = new Random(seed);
        Habits = habits ?? new Habits(Random);
        Flaw = flaw;
        Judge = new Judge(this);
        _faults = new Faults(this);
        _transcript = transcript;
        var empty = new Entry(previous: null, markerOf: 0);
        Hosts = [.. Enumerable.Range(1, Habits.Servers).Select(number => new ModelHost(this, $"db{number}", empty))];
    }

    public Random Random { get; }

    public Habits Habits { get; }

    public Flaw Flaw { get; }

    public Judge Judge { get; }

    public Clock Clock { get; } = new();

    public IReadOnlyList<ModelHost> Hosts { get; }

    public bool IsStormy { get; private set; }

    public int Rebuilds { get; set; }

    /// <summary>How many of its two calms had to bring writes back.</summary>
    public int Demands { get; private set; }

    public ModelHost this[string name] => Hosts[name[^1] - '1'];

    public void Play()
    {
        var rules = DrawRules();
        Enroll(rules);
        IsStormy = true;
        StartManager(rules, () => IsStormy);
        StartManager(rules, () => IsStormy);
        for (var fault = 0; fault < Habits.FaultLimit; fault++)
        {
            Clock.After(Random.Next(2000, StormLength), () => _faults.Strike(Pick(Hosts)));
        }

        Clock.RunUntil(() => Judge.Violation is not null, Random.Next(StormLength / 3, StormLength));
        IsStormy = false;
        _lastManager = StartManager(_rules[^1], () => true);

        // One silent host cannot hold the only copy of a commit, unless another has lost something.
        var silent = Pick(Hosts);
        Calm(silent, mustWrite: !_faults.MayHaveLostData && _rules.TrueForAll(ToleratesOneLoss));
        Calm(silent: null, mustWrite: !Judge.HasLostTerm);
    }

    /// <summary>Opens a term with every host as a voter, under one manager. The caller chooses the faults.</summary>
    public void BeginStory()
    {
        var rules = new ClusterRules(Revision: 1, [.. Hosts.Select(host => new Member(host.Name, host.Name, Port: 1))]);
        Enroll(rules);
        StartManager(rules, () => true);
        Clock.RunUntil(() => false, 5000);
    }

    public bool Happens(double chance) => IsStormy && Random.NextDouble() < chance;

    public T Pick<T>(IReadOnlyList<T> items) => items[Random.Next(items.Count)];

    public bool AreConnected(string one, string other) => !this[one].IsCutOff && !this[other].IsCutOff;

    public void Say(string line) => _transcript?.Add($"{Clock.Now, 6} {line}");

    public Task PassTimeAsync(Func<bool>? isAlive = null) =>
        Clock.DelayAsync(Happens(Habits.Freezes) ? Random.Next(8000) : Random.Next(12), isAlive);

    public void TemptFate(ModelHost host)
    {
        if (Happens(Habits.FaultsAtChanges))
        {
            _faults.Strike(Happens(0.7) ? host : Pick(Hosts));
        }
    }

    public ClusterRules DrawRules()
    {
        var shuffled = Hosts.OrderBy(_ => Random.Next()).ToList();
        var voters = Random.Next(3, Hosts.Count + 1);
        var members = shuffled
            .Take(Random.Next(voters, Hosts.Count + 1))
            .Select((host, index) => new Member(host.Name, host.Name, 1, $"zone{index / 2}", Votes: index < voters));
        var acknowledgments = Random.Next(4) == 0 ? 2 : 1;
        var acrossZones = Random.Next(4) == 0 && voters >= 2 + acknowledgments;
        _rules.Add(new(_rules.Count + 1, [.. members], acknowledgments, acrossZones));
        return _rules[^1];
    }

    private static bool ToleratesOneLoss(ClusterRules rules) =>
        rules.Voters().Count() >= rules.Acknowledgments + (rules.AcrossZones ? 3 : 2);

    private void Enroll(ClusterRules rules)
    {
        var reports = Hosts.Select(host => new Report
        {
            Name = host.Name,
            Id = host.File.Id,
            Log = host.Server.Log.Position,
        });
        var first = Planner.First(rules, Hosts[0].Name, new Survey(reports), Guid.Empty);
        Judge.SeeRecord(first, isForced: false);
        foreach (var host in Hosts)
        {
            host.StartAgent();
            Clock.Start(async () => await host.Agent!.EnrollAsync(first, (await host.Agent.LookAsync())!.Ticket));
            Clock.Start(() => ServeAsync(host.Server));
        }

        Clock.RunUntil(() => false, 1000);
    }

    private async Task ServeAsync(ModelServer server)
    {
        while (true)
        {
            await Clock.DelayAsync(Random.Next(20, 300));
            server.Tick();
            if (Random.Next(3) == 0)
            {
                server.Write();
            }

            if (Random.Next(10) == 0)
            {
                _faults.TakeBackup(server);
            }
        }
    }

    private ModelManager StartManager(ClusterRules rules, Func<bool> isAlive)
    {
        var manager = new ModelManager(this, rules, isAlive);
        Clock.Start(manager.LoopAsync);
        return manager;
    }

    private void Calm(ModelHost? silent, bool mustWrite)
    {
        if (Judge.Violation is not null)
        {
            return;
        }

        Say($"CALM without {silent?.Name ?? "any loss"}");
        foreach (var host in Hosts)
        {
            host.IsCutOff = host == silent;
            host.Server.Start();
            host.StartAgent();
        }

        Demands += mustWrite ? 1 : 0;
        var commits = Judge.Commits;
        var hasConverged = Clock.RunUntil(
            () => Judge.Violation is not null || (Judge.Commits > commits && HasConverged()),
            mustWrite ? CalmLength : CalmLength / 4
        );
        if (mustWrite && !hasConverged)
        {
            DescribeEnd();
            Judge.Fail("no progress");
        }
    }

    private void DescribeEnd()
    {
        Say(
            $"the last decision is {_lastManager!.Last?.GetType().Name}, and the desired rules are {_rules[^1].Revision}"
        );
        foreach (var (host, file) in Hosts.Select(host => (host, host.File)))
        {
            var records = file.Records.Select(record =>
                $"{record.Term}:{record.Primary}({string.Join(',', record.Rules.Voters())})"
            );
            Say(
                $"{file.Id} is {host.Server.Role} at {host.Server.Log}; promised {file.Promised}, settled {file.Settled}, "
                    + $"{file.Duty} {file.Acted}, debt {file.Debt}, records {string.Join(' ', records)}"
            );
        }
    }

    private bool HasConverged() =>
        _lastManager!.Last is Keep { IsOpen: true, Record: var record }
        && (record.Rules == _rules[^1] || Hosts.Any(host => host.IsCutOff))
        && record
            .Rules.Members.Select(member => this[member.Name])
            .All(host =>
                host.IsCutOff
                || (
                    host.Server.Log.Position.Term == record.Term
                    && host.Server.Role is (ServerRole.Open or ServerRole.Following)
                )
            );
}
