using System.Runtime.CompilerServices;

namespace Ham4Db.TestSupport;

/// <summary>A test that only <c>./test.sh --all</c> runs.</summary>
[AttributeUsage(AttributeTargets.Method)]
public sealed class LongFactAttribute : FactAttribute
{
    public LongFactAttribute(
        [CallerFilePath] string? sourceFilePath = null,
        [CallerLineNumber] int sourceLineNumber = -1
    )
        : base(sourceFilePath, sourceLineNumber) => Skip = LongMatrix.SkipReason;
}
