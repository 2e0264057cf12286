namespace Ham4Db.Core.Ports;

/// <summary>Why a probe failed.</summary>
/// <param name="Kind">Class of the failure.</param>
/// <param name="Message">One sentence for people, without credentials.</param>
/// <param name="IsPartial">The server had begun to answer.</param>
public sealed record ProbeFailure(ProbeFailureKind Kind, string Message, bool IsPartial = false)
{
    /// <summary>A program on its host answered and says that the server does not run: it can be started there.</summary>
    public bool IsDown { get; init; }

    /// <summary>
    /// The server announced an orderly shutdown or a crash recovery, or says that it is starting. It is expected back,
    /// unlike a process that was killed.
    /// </summary>
    public bool IsRestarting { get; init; }

    /// <summary>The agent through which the server is probed has failed, so the server itself may be running.</summary>
    public bool IsOfAgent { get; init; }

    /// <summary>Whether nothing listens at the server's own port.</summary>
    public bool IsRefusedByServer() => Kind == ProbeFailureKind.Refused && !IsOfAgent;
}
