using Grpc.Core;
using Ham4Db.Agents;
using Ham4Db.Core.Model;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Records;
using Ham4Db.Functions.Tests.Fakes;
using Microsoft.Extensions.Logging.Abstractions;

namespace Ham4Db.Functions.Tests.Agents;

/// <summary>Which agents count toward the majority that stores or reports a term.</summary>
public sealed class AgentTermsTests : IDisposable
{
    private static readonly InstanceKey Key = new(DatabaseEngine.PostgreSql, "127.0.0.1", 5432);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    private readonly StoreFolder _folder = new();

    [Theory]
    [InlineData(StatusCode.Unimplemented, true)]
    [InlineData(StatusCode.FailedPrecondition, false)]
    [InlineData(StatusCode.InvalidArgument, false)]
    [InlineData(StatusCode.Aborted, false)]
    [InlineData(StatusCode.DataLoss, false)]
    [InlineData(StatusCode.Unavailable, false)]
    public async Task A_rejection_counts_only_if_the_agent_is_too_old_to_keep_terms(StatusCode code, bool counts)
    {
        using var directory = await RegisterAgentAsync();
        using var client = new AgentClient(new() { Connect = _ => new RejectingAgent(code) });
        var terms = new AgentTerms(directory, client);

        var saving = await terms.SaveAsync("shop", new ClusterState(), [Key], Timeout);
        var copies = await terms.ReadAsync("shop", [Key], Timeout);

        Assert.Equal(counts, await Assert.Single(saving));
        Assert.Equal(counts, copies.ContainsKey(Key));
    }

    public void Dispose() => _folder.Dispose();

    private async Task<AgentDirectory> RegisterAgentAsync()
    {
        var background = new BackgroundTasks(TimeProvider.System, NullLogger<BackgroundTasks>.Instance);
        var directory = new AgentDirectory(_folder.Store, background, new Ham4DbOptions(), TimeProvider.System);
        var report = new AgentReport
        {
            Engine = Key.Engine,
            Address = Key.Host,
            Port = Key.Port,
            AgentPort = 15000,
            IntervalSeconds = 5,
            Version = "1",
        };
        await directory.HearAsync(report, Key.Host, TestContext.Current.CancellationToken);
        return directory;
    }
}
