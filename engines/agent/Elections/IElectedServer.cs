using Ham4Db.Election.Agents;

namespace Ham4Db.Agent.Elections;

/// <summary>The server beside this agent, as a member of elections.</summary>
internal interface IElectedServer : IMemberServer
{
    /// <summary>What keeps the agent from taking the running server over, as a sentence; null for nothing.</summary>
    Task<string?> WhyNotEnrollAsync();

    /// <summary>Whether links with this account would work. That is so where each term creates its own accounts.</summary>
    Task<bool> AcceptsAsync(StoredLink link, VoterState state) => Task.FromResult(true);

    /// <summary>Returns when a start that a seal has begun is over.</summary>
    Task AwaitStartAsync() => Task.CompletedTask;

    /// <summary>Forgets what was noted about data that has been replaced.</summary>
    void ForgetData() { }
}
