namespace Ham4Db.Functions.Events;

/// <summary>How a command ended.</summary>
/// <param name="IsSuccessful">It exited with status 0.</param>
/// <param name="Description">The outcome and the end of the command's output.</param>
internal sealed record HookResult(bool IsSuccessful, string Description);
