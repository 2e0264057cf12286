using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Joining;

/// <summary>The steps of the setup that depend on the engine.</summary>
internal interface IServerSetup
{
    /// <exception cref="ActionFailedException">The step has failed.</exception>
    Task<SetupAnswer> RunAsync(SetupRequest request, CancellationToken cancellationToken);
}
