namespace Ham4Db.Functions.Records;

/// <summary>The identity of a manager's process. No other process has it or had it before.</summary>
/// <param name="Host">The name of its machine.</param>
/// <param name="Id">Tells it from other processes.</param>
public sealed record ThisProcess(string Host, string Id)
{
    /// <summary>The process of the operating system.</summary>
#pragma warning disable RS0030 // This is the value that is injected.
    public static ThisProcess Real { get; } = new(Environment.MachineName, Random.Shared.NewId());
#pragma warning restore RS0030

    /// <summary>Its name in leases.</summary>
    public string Name => $"{Host}-{Id[..8]}";
}
