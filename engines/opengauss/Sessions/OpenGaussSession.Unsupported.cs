using Ham4Db.Core.Ports;

namespace Ham4Db.Engines.OpenGauss.Sessions;

/// <content>What an agent cannot do to a standby.</content>
internal sealed partial class OpenGaussSession
{
    /// <inheritdoc/>
    public Task DetachAsync(CancellationToken cancellationToken) => throw Unsupported("detaching a standby");

    /// <inheritdoc/>
    public Task ReattachAsync(CancellationToken cancellationToken) => throw Unsupported("reattaching a standby");

    /// <inheritdoc/>
    public Task SetDelayAsync(long seconds, CancellationToken cancellationToken) =>
        throw Unsupported("setting a replication delay");

    private InstanceOperationException Unsupported(string what) =>
        new($"{key} is an openGauss server: its agent does not support {what}.");
}
