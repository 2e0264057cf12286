using System.Text.Json;
using Google.Protobuf;
using Grpc.Core;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Protocol;
using Ham4Db.Agent.Tests.Support;
using Ham4Db.Election;

namespace Ham4Db.Agent.Tests.Actions;

public sealed class VoterFileTests : IDisposable
{
    private readonly ScriptedPrograms _programs = new();

    public void Dispose() => _programs.Dispose();

    [Theory]
    [InlineData("{", "voter.json")]
    [InlineData("""{ "Format": 2, "Member": "db1:5432", "State": { "Id": "a" }, "Link": null }""", "later release")]
    public async Task An_agent_that_cannot_read_its_promises_does_not_start(string content, string cause)
    {
        var file = Path.Combine(_programs.StateFolder, "voter.json");
        Directory.CreateDirectory(_programs.StateFolder);
        await File.WriteAllTextAsync(file, content, TestContext.Current.CancellationToken);

        var failure = await Assert.ThrowsAsync<InvalidDataException>(() =>
            RunningAgent.StartAsync(RunningAgent.OptionsFor(_programs))
        );

        Assert.Contains(cause, failure.Message, StringComparison.Ordinal);
        Assert.Equal(content, await File.ReadAllTextAsync(file, TestContext.Current.CancellationToken));
    }

    [Theory]
    [InlineData("", "{}")]
    [InlineData("db1:5432", "null")]
    [InlineData("db1:5432", "{")]
    public async Task A_ballot_that_cannot_be_read_stores_nothing(string member, string request)
    {
        await using var agent = await RunningAgent.StartAsync(OptionsForPostgreSql());
        var ballot = new Ballot { Member = member, Request = ByteString.CopyFromUtf8(request) };

        var failure = await Assert.ThrowsAsync<RpcException>(() =>
            agent.Client.VoteAsync(ballot, cancellationToken: TestContext.Current.CancellationToken).ResponseAsync
        );

        Assert.Equal(StatusCode.InvalidArgument, failure.StatusCode);
        Assert.False(File.Exists(Path.Combine(_programs.StateFolder, "voter.json")));
    }

    [Fact]
    public async Task An_agent_keeps_its_identity_and_an_ended_charter_across_a_restart()
    {
        Report? before;
        await using (var agent = await RunningAgent.StartAsync(OptionsForPostgreSql()))
        {
            before = await VoteAsync(agent, new(VoteKind.Withdraw, Term: 7));
        }

        await using var next = await RunningAgent.StartAsync(OptionsForPostgreSql());
        var after = await VoteAsync(next, new(VoteKind.Look));

        Assert.Equal((before!.Id, 7, false), (after!.Id, after.Charter, after.IsEnrolled));
        Assert.Null(await VoteAsync(next, new(VoteKind.Promise, Term: 8) { Ticket = after.Ticket }));
    }

    private static async Task<Report?> VoteAsync(RunningAgent agent, VoteRequest request)
    {
        var json = JsonSerializer.SerializeToUtf8Bytes(request, ElectionJson.Default.VoteRequest);
        var ballot = new Ballot { Member = "db1:5432", Request = ByteString.CopyFrom(json) };
        var answer = await agent.Client.VoteAsync(ballot, cancellationToken: TestContext.Current.CancellationToken);
        return answer.Report.IsEmpty
            ? null
            : JsonSerializer.Deserialize(answer.Report.Span, ElectionJson.Default.Report);
    }

    private AgentOptions OptionsForPostgreSql()
    {
        var options = RunningAgent.OptionsFor(_programs);
        return options with { Database = options.Database with { Engine = Engine.Postgresql } };
    }
}
