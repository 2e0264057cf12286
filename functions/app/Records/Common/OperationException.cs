namespace Ham4Db.Functions.Records;

/// <summary>An operation was not done. The message is for the caller: one sentence or more, without secrets.</summary>
internal sealed class OperationException(OperationError error, string message, object? details = null)
    : Exception(message)
{
    /// <summary>Class of the reason.</summary>
    public OperationError Error { get; } = error;

    /// <summary>What older clients get beside the message; may be null.</summary>
    public object? Details { get; } = details;

    public static OperationException Invalid(string message) => new(OperationError.Invalid, message);

    public static OperationException NotFound(string message) => new(OperationError.NotFound, message);

    public static OperationException Refused(string message) => new(OperationError.Refused, message);
}

/// <summary>Why an operation was not done; each face has its own way to say it.</summary>
internal enum OperationError
{
    /// <summary>The request makes no sense as it stands.</summary>
    Invalid,

    /// <summary>What it names is not known.</summary>
    NotFound,

    /// <summary>Something else that runs stands in its way.</summary>
    Conflict,

    /// <summary>The state of the fleet forbids it.</summary>
    Refused,

    /// <summary>A database server could not be reached or refused us.</summary>
    Unreachable,

    /// <summary>It cannot be cancelled any more, or not without danger.</summary>
    NotCancellable,

    /// <summary>The thing is not as the caller wants it to be.</summary>
    Precondition,

    /// <summary>A key that marks one call was used for another.</summary>
    KeyReused,
}
