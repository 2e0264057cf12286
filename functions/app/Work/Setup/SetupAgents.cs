using Ham4Db.Agent.Protocol;
using Ham4Db.Agents;
using Ham4Db.Core.Ports;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Fleet;

namespace Ham4Db.Functions.Work;

/// <summary>Sends the steps of a setup to the agents of joined hosts.</summary>
internal sealed class SetupAgents(AgentClient client, AgentDirectory directory)
{
    private static readonly TimeSpan QuestionTimeout = TimeSpan.FromSeconds(20);
    private static readonly TimeSpan ChangeTimeout = TimeSpan.FromMinutes(4);

    /// <summary>Asks something whose problems are an answer.</summary>
    /// <exception cref="InstanceUnreachableException">The agent has not answered.</exception>
    public Task<SetupAnswer> AskAsync(JoinedHost host, SetupRequest request, CancellationToken cancellationToken) =>
        client.SetUpAsync(AddressOf(host), request, QuestionTimeout, cancellationToken);

    /// <exception cref="InstanceUnreachableException">The agent has not answered, and may have taken the step.</exception>
    /// <exception cref="OperationException">The step has failed.</exception>
    public async Task<SetupAnswer> ChangeAsync(
        JoinedHost host,
        SetupRequest request,
        CancellationToken cancellationToken
    )
    {
        var answer = await client.SetUpAsync(AddressOf(host), request, ChangeTimeout, cancellationToken);
        if (request.Step >= SetupStep.SetupPreviewSettings && answer.Revision == 0)
        {
            throw OperationException.Refused(
                $"The agent of {host.Name} is too old for this. Upgrade ham4db-agent there."
            );
        }

        return answer.Problems is [var problem, ..]
            ? throw OperationException.Refused(Describe(host, problem))
            : answer;
    }

    /// <summary>Whether the agent's heartbeats arrive, which rebuilds and the write lease depend on.</summary>
    public async Task<bool> IsHeardAsync(JoinedHost host, CancellationToken cancellationToken)
    {
        await directory.RefreshAsync(cancellationToken);
        return directory.Find(host.Key) is { IsLive: true };
    }

    public static string Describe(JoinedHost host, string problem) => $"{host.Name}: {AgentFailures.Clean(problem)}";

    public static SetupRequest WithAccounts(SetupStep step, ManagedCluster cluster, ClusterAccounts accounts) =>
        accounts.ToRequest(step, cluster.UsesTls);

    private static AgentAddress AddressOf(JoinedHost host) =>
        new(host.Name, HostJoining.AgentPort, UsesTls: true, IsLive: true);
}
