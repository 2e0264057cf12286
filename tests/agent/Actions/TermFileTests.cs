using Google.Protobuf;
using Grpc.Core;
using Ham4Db.Agent.Protocol;
using Ham4Db.Agent.Tests.Support;

namespace Ham4Db.Agent.Tests.Actions;

public sealed class TermFileTests : IDisposable
{
    private readonly ScriptedPrograms _programs = new();

    public void Dispose() => _programs.Dispose();

    [Theory]
    [InlineData("shop", 3, 1, "second")]
    [InlineData("shop", 2, 6, "second")]
    [InlineData("shop", 2, 5, "first")]
    [InlineData("shop", 1, 9, "first")]
    [InlineData("other", 1, 1, "second")]
    public async Task The_newest_term_of_a_cluster_survives_a_restart(
        string cluster,
        ulong epoch,
        ulong revision,
        string expected
    )
    {
        await using (var agent = await RunningAgent.StartAsync(RunningAgent.OptionsFor(_programs)))
        {
            await KeepAsync(agent, Term("shop", 2, 5, "first"));
            await KeepAsync(agent, Term(cluster, epoch, revision, "second"));
        }

        await using var next = await RunningAgent.StartAsync(RunningAgent.OptionsFor(_programs));
        var kept = await KeepAsync(next, new KeptTerm());

        Assert.Equal(expected, kept.Content.ToStringUtf8());
    }

    [Fact]
    public async Task A_manager_that_is_behind_learns_the_epoch()
    {
        await using var agent = await RunningAgent.StartAsync(RunningAgent.OptionsFor(_programs));
        await KeepAsync(agent, Term("shop", 7, 1, "new"));

        var answer = await KeepAsync(agent, Term("shop", 2, 1, "old"));

        Assert.Equal(7UL, answer.Epoch);
    }

    [Fact]
    public async Task A_damaged_file_is_an_error_until_a_manager_replaces_it()
    {
        var options = RunningAgent.OptionsFor(_programs);
        await using var agent = await RunningAgent.StartAsync(options);
        await File.WriteAllTextAsync(
            Path.Combine(options.StateFolder, "term.json"),
            "{",
            TestContext.Current.CancellationToken
        );

        var error = await Assert.ThrowsAsync<RpcException>(() => KeepAsync(agent, new KeptTerm()));
        await KeepAsync(agent, Term("shop", 1, 1, "whole"));

        Assert.Equal(StatusCode.DataLoss, error.StatusCode);
        Assert.Equal("whole", (await KeepAsync(agent, new KeptTerm())).Content.ToStringUtf8());
    }

    private static KeptTerm Term(string cluster, ulong epoch, ulong revision, string content) =>
        new()
        {
            ClusterId = cluster,
            Epoch = epoch,
            Revision = revision,
            Content = ByteString.CopyFromUtf8(content),
        };

    private static Task<KeptTerm> KeepAsync(RunningAgent agent, KeptTerm term) =>
        agent.Client.KeepTermAsync(term, cancellationToken: TestContext.Current.CancellationToken).ResponseAsync;
}
