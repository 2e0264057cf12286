using System.Diagnostics.CodeAnalysis;

namespace Ham4Db.Core;

/// <summary>
/// Asserts what only a bug can break. Assert before a change, never after it: the exception then stops the operation
/// with nothing done, and the host logs it. In the simulator it also fails the round.
/// </summary>
public static class Invariant
{
    /// <summary>Throws unless the condition holds.</summary>
    /// <param name="holds">The condition.</param>
    /// <param name="rule">The rule, as a sentence.</param>
    /// <exception cref="InvariantException">It does not hold.</exception>
    public static void Assert([DoesNotReturnIf(false)] bool holds, string rule)
    {
        if (!holds)
        {
            throw new InvariantException(rule);
        }
    }
}

/// <summary>An <see cref="Invariant"/> does not hold.</summary>
/// <param name="rule">The rule, as a sentence.</param>
public sealed class InvariantException(string rule)
    : Exception($"Ham4Db stopped because an internal rule was about to be broken. Please report this. {rule}");
