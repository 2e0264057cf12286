using Ham4Db.Simulator.Commands;

namespace Ham4Db.Simulator.Tests;

/// <summary>One worker for the tests of a class, because starting it costs more than many rounds.</summary>
public sealed class SharedPlayer : IDisposable
{
    internal Player Player { get; } = new();

    public void Dispose() => Player.Dispose();
}
