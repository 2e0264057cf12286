using Ham4Db.Faults.Tests.Drawing;
using Ham4Db.Faults.Tests.Judging;
using Ham4Db.Faults.Tests.Servers;

namespace Ham4Db.Faults.Tests.Faults;

/// <summary>A fault that happened.</summary>
/// <param name="Fault">Which.</param>
/// <param name="Server">Whom it struck; null for the manager.</param>
/// <param name="WasPrimary">The server took writes.</param>
/// <param name="At">When.</param>
internal sealed record Strike(Fault Fault, LabServer? Server, bool WasPrimary, TimeSpan At)
{
    /// <summary>When the server was there again; null while it is not.</summary>
    public TimeSpan? BackAt { get; set; }

    /// <summary>What the product had said just before that its loss would cost; empty where nobody asked.</summary>
    public string Forecast { get; init; } = "";

    /// <summary>It said that nothing acknowledged would be lost.</summary>
    public bool PromisedNoLoss { get; init; }

    public bool TouchesServer =>
        Server is not null && Fault.Kind is not (FaultKind.Takeover or FaultKind.NoConnections);

    /// <summary>It fell into a time, or lasted into it.</summary>
    public bool IsWithin(Span span) => At <= span.To && (BackAt ?? TimeSpan.MaxValue) >= span.From;
}
