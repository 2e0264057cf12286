using Ham4Db.Cli.Tests.Support;
using Ham4Db.Core.Analysis;
using Ham4Db.Core.Model;
using Ham4Db.Core.Planning;
using Ham4Db.Functions.Api;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Records;
using Ham4Db.Functions.Work;

namespace Ham4Db.Cli.Tests;

/// <summary>A snapshot is written, hidden and asked, without a service.</summary>
public sealed class SnapshotTests : IDisposable
{
    private const string Nowhere = "http://127.0.0.1:1";

    private static readonly DateTimeOffset Now = new(2026, 11, 28, 3, 0, 0, TimeSpan.Zero);

    private readonly string _folder = Directory.CreateTempSubdirectory("ham4db-snapshot-").FullName;

    [Fact]
    public async Task The_service_s_answer_is_printed_as_it_is()
    {
        var text = SnapshotText.Write(Sample());
        await using var api = await FakeApi.StartAsync("/api/v2/snapshot?cluster=shop", text);
        var run = await CliRun.AskAsync(api.Address, "snapshot", "shop");
        Assert.Equal((0, text + "\n"), (run.ExitCode, run.Output));
    }

    [Fact]
    public async Task A_plan_is_made_of_a_file()
    {
        var file = Save(Sample());
        var run = await CliRun.OfAsync(["plan", "--snapshot", file, "--failed", "db-a.example.com", "--api", Nowhere]);
        Assert.True(run.ExitCode == 0, run.Error);
        Assert.Contains(
            "Failover of db-a.example.com:3306 to db-c.example.com:3306",
            run.Output,
            StringComparison.Ordinal
        );
        // Cluster and dead primary are found where there is only one.
        Assert.Equal(run.Output, (await CliRun.OfAsync(["plan", "--snapshot", file])).Output);
        Assert.Contains(
            "Switchover from db-a",
            (await CliRun.OfAsync(["plan", "shop", "--snapshot", file, "--takeover"])).Output,
            StringComparison.Ordinal
        );
        var json = await CliRun.OfAsync(["plan", "--snapshot", file, "--takeover", "db-b.example.com", "--json"]);
        Assert.Contains("\"kind\":\"plannedTakeover\"", json.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Analysis_and_topology_are_made_of_a_file()
    {
        var file = Save(Sample(isDead: true));
        Assert.Matches(
            @"db-a\.example\.com:3306 +DeadMaster",
            (await CliRun.OfAsync(["analysis", "--snapshot", file])).Output
        );
        foreach (
            var cluster in (string[][])
                [
                    [],
                    ["shop"],
                ]
        )
        {
            var shown = (await CliRun.OfAsync(["topology", .. cluster, "--snapshot", file])).Output;
            Assert.Matches(@"db-a\.example\.com:3306 +primary +\? +unreachable", shown);
            Assert.Matches(@"─ db-b\.example\.com:3306 +replica +ro +broken", shown);
        }
    }

    [Theory]
    [InlineData(
        "plan nosuch --snapshot {0}",
        ExitCodes.NotFound,
        "There is no cluster 'nosuch' in the snapshot; it has shop."
    )]
    [InlineData(
        "plan --snapshot {0} --failed nosuch",
        ExitCodes.NotFound,
        "There is no instance nosuch:3306 in the snapshot"
    )]
    [InlineData(
        "plan --snapshot {0} --failed db-b.example.com",
        ExitCodes.Refused,
        "its failure affects no other instance"
    )]
    [InlineData(
        "plan shop --snapshot {0} --takeover nosuch",
        ExitCodes.Refused,
        "nosuch:3306 is not an instance of cluster"
    )]
    [InlineData("plan --snapshot {0}.nosuch", ExitCodes.Usage, "cannot be read")]
    [InlineData("plan", ExitCodes.Usage, "Specify a cluster or --snapshot.")]
    [InlineData(
        "topology shop --at 2026-11-25T03:15:00Z --snapshot {0}",
        ExitCodes.Usage,
        "Use only one of --at and --snapshot."
    )]
    public async Task What_is_wrong_is_told(string line, int code, string message)
    {
        var run = await CliRun.OfAsync(line.Replace("{0}", Save(Sample()), StringComparison.Ordinal).Split(' '));
        Assert.Equal((code, ""), (run.ExitCode, run.Output));
        Assert.Contains(message, run.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_file_that_is_no_snapshot_is_told()
    {
        var file = Path.Combine(_folder, "other.json");
        await File.WriteAllTextAsync(
            file,
            """{"format":"ham4db-snapshot","version":9}""",
            TestContext.Current.CancellationToken
        );
        var run = await CliRun.OfAsync(["analysis", "--snapshot", file]);
        Assert.Equal(
            (
                ExitCodes.Usage,
                $"{file} is a snapshot of version 9, and this program reads version 1. Read it with the program that wrote it, or take it again.\n"
            ),
            (run.ExitCode, run.Error)
        );
    }

    [Theory]
    [InlineData("utf-8", true)]
    [InlineData("utf-16", true)]
    [InlineData("latin1", false)]
    public async Task A_file_that_an_editor_has_saved_is_read_or_its_encoding_is_told(string encoding, bool isRead)
    {
        var file = Path.Combine(_folder, "edited.json");
        var text =
            "// for the ticket\r\n"
            + SnapshotText.Write(Sample()).Replace("shop", "zürich", StringComparison.Ordinal)[..^1]
            + ", /* end */ }";
        await File.WriteAllTextAsync(
            file,
            text,
            System.Text.Encoding.GetEncoding(encoding),
            TestContext.Current.CancellationToken
        );
        var run = await CliRun.OfAsync(["topology", "zürich", "--snapshot", file]);
        Assert.Equal(isRead ? ExitCodes.Ok : ExitCodes.Usage, run.ExitCode);
        Assert.Contains(
            isRead ? "db-b.example.com" : "line 2 is not encoded as UTF-8",
            run.Output + run.Error,
            StringComparison.Ordinal
        );
    }

    [Fact]
    public async Task Names_are_hidden_and_decisions_stay()
    {
        foreach (var isDead in (bool[])[false, true])
        {
            var open = Sample(isDead);
            await using var api = await FakeApi.StartAsync("/api/v2/snapshot", SnapshotText.Write(open));
            var run = await CliRun.AskAsync(api.Address, "snapshot", "--anonymize");
            Assert.True(run.ExitCode == 0, run.Error);
            foreach (
                var name in (string[])
                    [
                        "example",
                        "db-a",
                        "db-b",
                        "db-c",
                        "10.1.2.3",
                        "shop",
                        "jane",
                        "ticket",
                        "repl-user",
                        "machine-",
                        "internal",
                    ]
            )
            {
                Assert.DoesNotContain(name, run.Output, StringComparison.OrdinalIgnoreCase);
            }
            var hidden = SnapshotText.Read(run.Output);
            Assert.Equal(["host-2", "host-3", "host-4", "host-1"], hidden.Clusters[0].Members.Select(m => m.Key.Host));
            Assert.Equal("host-2-bin.000007", hidden.Clusters[0].Members[0].Snapshot.BinlogPosition.File);

            var (there, here) = (new SnapshotFleet(open).Only, new SnapshotFleet(hidden).Only);
            Assert.Equal(
                there.Findings.Select(f => (f.Code, f.Action, f.Counts)),
                here.Findings.Select(f => (f.Code, f.Action, f.Counts))
            );
            var (before, after) = (Fails(there), Fails(here));
            Assert.Equal(before.Steps.Select(s => (s.Stage, s.Kind)), after.Steps.Select(s => (s.Stage, s.Kind)));
            Assert.Equal(before.Blockers.Select(b => b.Code), after.Blockers.Select(b => b.Code));
            Assert.Equal(("db-c.example.com", "host-4"), (before.Candidate?.Host, after.Candidate?.Host));
        }

        static RecoveryPlan Fails(ClusterView view) => RecoveryPreview.Fails(view, view.Topology.Primary!.Key);
    }

    /// <summary>Names stand in many places besides the addresses of members.</summary>
    [Fact]
    public async Task No_name_of_the_fleet_is_left_wherever_it_stands()
    {
        var elsewhere = Key("far-1.example.com");
        var open = Sample();
        var cluster = open.Clusters[0];
        var primary = cluster.Members[0];
        open = open with
        {
            Clusters =
            [
                cluster with
                {
                    Domain = "rw.example.com",
                    Outlook = new FailoverOutlook(
                        Key("db-c.example.com"),
                        [
                            new(BlockerCode.NotAutomatic, "Switched off globally by jane."),
                            new("data-loss", "In shop db-b.example.com has more."),
                        ]
                    ),
                    Rules = cluster.Rules with
                    {
                        Recovery = cluster.Rules.Recovery with
                        {
                            IgnoredForPromotion = new HashSet<InstanceKey> { elsewhere },
                        },
                    },
                    Demoted =
                    [
                        new DemotedInstanceView
                        {
                            Key = Key("old.example.com"),
                            ServerId = "h/ash=/machine-o.internal/9",
                            RecoveryUid = "1",
                            Problem = "jane",
                            OwnLog = "rows of shop",
                            FilteredBy = elsewhere,
                        },
                    ],
                    Maintenance =
                    [
                        new MaintenanceRecord(
                            1,
                            cluster.ClusterId,
                            Key("db-b.example.com"),
                            "jane",
                            "ticket",
                            Now,
                            Now.AddHours(1)
                        ),
                    ],
                    Members =
                    [
                        primary with
                        {
                            VirtualHost = "vip.example.com",
                            LastReplicationTls = new ReplicationTls
                            {
                                CertificateFile = "/etc/ssl/vip.example.com.pem",
                            },
                            Snapshot = primary.Snapshot with
                            {
                                InstanceAlias = "jane's",
                                GroupName = "shop-galera",
                                GroupMembers = [elsewhere],
                                OtherMembers = [Key("far-2.example.com")],
                                Replicas = [Key("192.0.2.7")],
                                BinlogPosition = new BinlogCoordinates("machine-first-bin.000007", 4),
                                OtherChannels =
                                [
                                    new ReplicationStatus
                                    {
                                        Source = Key("far-3.example.com"),
                                        Channel = "from far-3",
                                        SourceServerId = "h/ash=/machine-z.internal/8",
                                        RelayLog = new("machine-first-relay-bin.000002", 4),
                                    },
                                ],
                            },
                        },
                        .. cluster.Members.Skip(1),
                    ],
                },
            ],
        };
        await using var api = await FakeApi.StartAsync("/api/v2/snapshot", SnapshotText.Write(open));
        var run = await CliRun.AskAsync(api.Address, "snapshot", "--anonymize");
        Assert.True(run.ExitCode == 0, run.Error);
        foreach (
            var name in (string[])
                [
                    "example",
                    "internal",
                    "machine",
                    "db-a",
                    "db-b",
                    "db-c",
                    "far-",
                    "old.",
                    "vip",
                    "192.0.2.7",
                    "10.1.2.3",
                    "shop",
                    "jane",
                    "ticket",
                ]
        )
        {
            Assert.DoesNotContain(name, run.Output, StringComparison.OrdinalIgnoreCase);
        }
        var hidden = SnapshotText.Read(run.Output).Clusters[0];
        Assert.Equal(["not-automatic", "data-loss"], hidden.Outlook!.Blockers.Select(blocker => blocker.Code));
        Assert.Equal(hidden.Members[2].Key, hidden.Outlook.Candidate);
    }

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    private string Save(FleetSnapshot snapshot)
    {
        var file = Path.Combine(_folder, "fleet.json");
        File.WriteAllText(file, SnapshotText.Write(snapshot));
        return file;
    }

    private static FleetSnapshot Sample(bool isDead = false)
    {
        var primary = Key("db-a.example.com");
        ClusterMember[] members =
        [
            Member(primary, null) with
            {
                IsLastCheckValid = !isDead,
                LastCheckError = isDead ? "db-a.example.com refused" : "",
            },
            Member(Key("db-b.example.com"), primary, isDead) with
            {
                Downtime = new Downtime("jane", "ticket 7", Now.AddHours(-1), Now.AddHours(1)),
            },
            Member(Key("db-c.example.com"), primary, isDead) with
            {
                PromotionRule = PromotionRule.Prefer,
            },
            Member(Key("10.1.2.3"), primary, isDead),
        ];
        return new FleetSnapshot
        {
            Format = FleetSnapshot.FormatName,
            Version = FleetSnapshot.CurrentVersion,
            TakenAt = Now,
            InstancePollSeconds = 5,
            Clusters =
            [
                new ClusterSnapshot
                {
                    ClusterId = "mysql-db-a.example.com",
                    Name = $"{primary}",
                    Alias = "shop",
                    SuggestedAlias = "shop",
                    Primary = primary,
                    At = Now,
                    Rules = new ClusterRules(
                        new AnalysisPolicy(),
                        new RecoveryPolicy { HasReplicationCredentials = true }
                    ),
                    Members = [.. members.Select(ClusterMemberView.Of)],
                },
            ],
        };
    }

    private static InstanceKey Key(string host) => new(DatabaseEngine.MySql, host, 3306);

    private static ClusterMember Member(InstanceKey key, InstanceKey? source, bool isSourceDead = false) =>
        new()
        {
            LastChecked = Now,
            Snapshot = new InstanceSnapshot
            {
                Key = key,
                SeenAt = Now,
                // As MariaDB has it, with the name that the machine has for itself.
                ServerId = $"ha/sh=/machine-{key.Host[3]}.internal/{(int)key.Host[3]}",
                ServerNumber = key.Host[3],
                ReportedHost = key.Host.Split('.')[0] is "10" ? "" : key.Host,
                Flavor = ServerFlavor.MySql,
                Version = "8.4.5",
                IsReadOnly = source is not null,
                LogBin = true,
                LogReplicaUpdates = true,
                BinlogFormat = "ROW",
                BinlogPosition = new BinlogCoordinates($"{key.Host.Split('.')[0]}-bin.000007", 4),
                GtidKind = GtidKind.Oracle,
                GtidMode = "ON",
                ExecutedGtidSet = "3e11fa47-71ca-11e1-9e33-c80aa9429562:1-100",
                ClusterAlias = "shop",
                LagSeconds = source is null ? null : 0,
                Replication = source is { } from
                    ? new ReplicationStatus
                    {
                        Source = from,
                        User = "repl-user",
                        Receiver = isSourceDead ? ReplicationThreadState.Other : ReplicationThreadState.Running,
                        Applier = ReplicationThreadState.Running,
                        ReceiverError = isSourceDead ? $"error connecting to source 'repl-user@{from}'" : "",
                        RetrievedGtidSet = "3e11fa47-71ca-11e1-9e33-c80aa9429562:1-100",
                        UsesOracleGtid = true,
                    }
                    : null,
            },
        };
}
