using System.Reflection;
using Xunit.Sdk;
using Xunit.v3;

namespace Ham4Db.TestSupport;

/// <summary>Like <see cref="InlineDataAttribute"/>, for a case that only <c>./test.sh --all</c> runs.</summary>
[AttributeUsage(AttributeTargets.Method, AllowMultiple = true)]
public sealed class LongDataAttribute(params object?[] data) : DataAttribute
{
    public IReadOnlyList<object?> Data => data;

    public override ValueTask<IReadOnlyCollection<ITheoryDataRow>> GetData(
        MethodInfo testMethod,
        DisposalTracker disposalTracker
    ) => new([new TheoryDataRow(data) { Skip = LongMatrix.SkipReason }]);

    public override bool SupportsDiscoveryEnumeration() => true;
}
