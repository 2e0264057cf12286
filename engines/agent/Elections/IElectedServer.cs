using Ham4Db.Election.Agents;

namespace Ham4Db.Agent.Elections;

/// <summary>The server beside this agent, as a member of elections.</summary>
internal interface IElectedServer : IMemberServer
{
    /// <summary>What keeps the agent from taking the running server over, as a sentence; null for nothing.</summary>
    Task<string?> WhyNotEnrollAsync();

    /// <summary>Returns when a start that a seal has begun is over.</summary>
    Task AwaitStartAsync() => Task.CompletedTask;

    /// <summary>Forgets what was noted about data that has been replaced.</summary>
    void ForgetData() { }
}
