using Ham4Db.Agent.Commands;

namespace Ham4Db.Agent.Instances;

/// <summary>An action did not do what it should; the message is a sentence for people.</summary>
internal sealed class ActionFailedException : Exception
{
    public ActionFailedException() { }

    public ActionFailedException(string message)
        : base(message) { }

    public ActionFailedException(string message, Exception innerException)
        : base(message, innerException) { }

    public ActionFailedException(string program, CommandResult result)
        : base(
            result.TimedOut
                ? $"{program} timed out: {result.Tail}"
                : $"{program} failed with exit code {result.ExitCode}: {result.Tail}"
        ) => Result = result;

    /// <summary>How the program ended; null if the failure was not a program's.</summary>
    public CommandResult? Result { get; }

    /// <summary>The server has received the request and may still carry it out.</summary>
    public bool MayStillHappen { get; init; }
}
