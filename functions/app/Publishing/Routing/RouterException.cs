namespace Ham4Db.Functions.Publishing;

/// <summary>A router refused a command, or is not configured as required. The message holds no secrets.</summary>
internal sealed class RouterException(string message) : Exception(message)
{
    /// <summary>The router has rejected a command, and would probably reject a new primary too.</summary>
    public bool IsRejection { get; init; }

    /// <summary>The router sends writes nowhere now.</summary>
    public bool LeavesNoWriter { get; init; }
}
