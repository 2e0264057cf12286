using Ham4Db.Core.Ports;

namespace Ham4Db.Engines.OpenGauss.Sessions;

/// <content>What an agent cannot do to a standby.</content>
internal sealed partial class OpenGaussSession
{
    /// <inheritdoc/>
    public Task DetachAsync(CancellationToken cancellationToken) => throw NoSuchThing("a standby that is put aside");

    /// <inheritdoc/>
    public Task ReattachAsync(CancellationToken cancellationToken) => throw NoSuchThing("a standby that is put aside");

    /// <inheritdoc/>
    public Task SetDelayAsync(long seconds, CancellationToken cancellationToken) => throw NoSuchThing("a delay that its agent could set");

    private InstanceOperationException NoSuchThing(string what) => new($"{key} is an openGauss server behind an agent, which has no such thing as {what}.");
}
