using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.MySql;
using Ham4Db.Agent.Protocol;
using Ham4Db.Agent.Tests.Support;
using Ham4Db.Topologies;
using Action = Ham4Db.Agent.Protocol.Action;

namespace Ham4Db.Agent.Tests.Actions;

public sealed class RebuildGuardTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Only_a_confirmed_and_complete_copy_of_an_open_rebuild_replaces_a_read_only_server()
    {
        await using var topology = await Topology.StartAsync(new() { Layout = new([-1, 0]), SemiSync = false }, Token);
        var server = topology.Servers[1];
        await using var donorHost = await MySqlAgent.StartAsync(topology.Primary);
        await using var host = await MySqlAgent.StartAsync(server);
        donorHost.Kill();
        host.Kill();
        using var certificates = new TestCertificates();
        await using var donor = await RunningAgent.StartAsync(
            OptionsOf(topology.Primary) with
            {
                Access = new()
                {
                    CertificateFile = certificates.PathOf("agent"),
                    KeyFile = certificates.KeyOf("agent"),
                    ClientAuthorityFile = certificates.Authority,
                },
            }
        );
        await using var agent = await RunningAgent.StartAsync(OptionsOf(server));
        var pid = server.Pid;
        var offer = donor.Part<BackupDonor>().Offer();
        var terms = new RebuildTerms
        {
            DonorAgentHost = "127.0.0.1",
            DonorAgentPort = donor.Ports.Grpc,
            Offer = new(offer) { CertificateSha256 = "00" },
        };

        await ExpectAsync(Action.Copy, "not confirmed");
        terms.Confirmed = true;
        await ExpectAsync(Action.Copy, "SSL");
        await ExpectAsync(Action.Install, "no complete copy");
        terms.Offer = offer;
        await ExpectAsync(Action.Copy, "done");
        await server.ExecuteAsync("SET GLOBAL read_only = OFF", Token);
        await ExpectAsync(Action.Install, "may accept writes");
        await server.ExecuteAsync("SET GLOBAL read_only = ON", Token);
        await ExpectAsync(Action.Discard, "done");
        await ExpectAsync(Action.Install, "no complete copy");
        await ExpectAsync(Action.Copy, "no longer needs a copy");
        await ExpectAsync(Action.Copy, "401", order: "second");
        Assert.Equal(pid, server.Pid);

        async Task ExpectAsync(Action action, string message, string order = "first")
        {
            var operation = await agent.ActAsync(
                new()
                {
                    Action = action,
                    Order = order,
                    SourceHost = topology.Primary.Host,
                    SourcePort = topology.Primary.Port,
                    Rebuild = terms,
                }
            );
            Assert.True(operation.Message.Contains(message, StringComparison.Ordinal), operation.Message);
        }
    }

    [Theory]
    [InlineData(true, "done")]
    [InlineData(false, "No space left")]
    public async Task A_state_directory_that_fills_up_during_the_installation_leaves_a_running_server_and_no_copy(
        bool hasReserve,
        string outcome
    )
    {
        await using var topology = await Topology.StartAsync(new() { Layout = new([-1, 0]), SemiSync = false }, Token);
        var server = topology.Servers[1];
        await using var donorHost = await MySqlAgent.StartAsync(topology.Primary);
        await using var host = await MySqlAgent.StartAsync(server);
        donorHost.Kill();
        host.Kill();
        await using var disk = await SmallDisk.CreateAsync(1, Token);
        if (!hasReserve)
        {
            // A directory in the place of the first spare keeps the agent from creating any.
            Directory.CreateDirectory(Path.Combine(disk.Folder, ".reserve-0"));
        }

        var options = OptionsOf(server) with { StateFolder = disk.Folder };
        await using var donor = await RunningAgent.StartAsync(OptionsOf(topology.Primary));
        await using var agent = await RunningAgent.StartAsync(options);
        var terms = new RebuildTerms
        {
            DonorAgentHost = "127.0.0.1",
            DonorAgentPort = donor.Ports.Grpc,
            Offer = donor.Part<BackupDonor>().Offer(),
            Confirmed = true,
        };
        var copy = Path.Combine(options.Database.MySql.WorkFolder, "ham4db-copy");
        await agent.SucceedAsync(Request(Action.Copy));
        Assert.True(Directory.Exists(copy));

        // Without a wait, the call returns as soon as the operation is recorded.
        await agent.Part<ActionRunner>().ActAsync(Request(Action.Install), "test", Token);
        disk.Fill();
        var installation = await agent.ActAsync(Request(Action.Install));

        Assert.Contains(outcome, installation.Message, StringComparison.Ordinal);
        await agent.SucceedAsync(Request(Action.Discard));
        Assert.False(Directory.Exists(copy));
        await server.ExecuteAsync("DO 1", Token);

        ActRequest Request(Action action) =>
            new()
            {
                OperationId = $"first-{action}",
                Action = action,
                Order = "first",
                SourceHost = topology.Primary.Host,
                SourcePort = topology.Primary.Port,
                Rebuild = terms,
            };
    }

    [Fact]
    public async Task A_copy_that_fills_the_disk_is_deleted_and_can_be_repeated_when_there_is_room()
    {
        await using var disk = await SmallDisk.CreateAsync(1024, Token);
        await using var topology = await Topology.StartAsync(
            new()
            {
                Layout = new([-1, 0]),
                SemiSync = false,
                Folder = Path.Combine(disk.Folder, "servers"),
            },
            Token
        );
        var server = topology.Servers[1];
        await using var donorHost = await MySqlAgent.StartAsync(topology.Primary);
        await using var host = await MySqlAgent.StartAsync(server);
        donorHost.Kill();
        host.Kill();
        var options = OptionsOf(server);
        await using var donor = await RunningAgent.StartAsync(OptionsOf(topology.Primary));
        await using var agent = await RunningAgent.StartAsync(options);
        var room = Path.Combine(disk.Folder, "room");
        await File.WriteAllBytesAsync(room, new byte[6 << 20], Token);
        disk.Fill();
        File.Delete(room);

        var failed = await agent.ActAsync(Copy("first"));

        // Either the agent or the copying program notices it first.
        Assert.Matches("is full, so the copy was deleted|No space left", failed.Message);
        Assert.False(Directory.Exists(Path.Combine(options.Database.MySql.WorkFolder, "ham4db-copy")));
        disk.Free();
        await agent.SucceedAsync(Copy("second"));

        ActRequest Copy(string order) =>
            new()
            {
                Action = Action.Copy,
                Order = order,
                SourceHost = topology.Primary.Host,
                SourcePort = topology.Primary.Port,
                Rebuild = new()
                {
                    DonorAgentHost = "127.0.0.1",
                    DonorAgentPort = donor.Ports.Grpc,
                    Offer = donor.Part<BackupDonor>().Offer(),
                    Confirmed = true,
                },
            };
    }

    private static AgentOptions OptionsOf(DatabaseServer server) =>
        AgentOptionsReader.Read(Path.Combine(server.Folder, "agent.json")) with
        {
            Access = new(),
        };
}
