using Ham4Db.OpenGaussAgent.Instances;
using Ham4Db.OpenGaussAgent.Protocol;

namespace Ham4Db.OpenGaussAgent.Joining;

/// <summary>The steps of the setup that depend on the engine.</summary>
internal interface IServerSetup
{
    /// <exception cref="ActionFailedException">The step has failed.</exception>
    Task<SetupAnswer> RunAsync(SetupRequest request, CancellationToken cancellationToken);
}
