using System.Text.Json.Nodes;

namespace Ham4Db.Storage.Tests.Detached;

/// <summary>Rows that were changed in two places.</summary>
public sealed class RowMergeTests
{
    [Theory]
    // Only one has changed it, added it or removed it.
    [InlineData("""{"epoch":1,"a":1}""", """{"epoch":1,"a":2}""", """{"epoch":2,"a":1}""", """{"epoch":2,"a":2}""")]
    [InlineData("""{"epoch":1,"a":1}""", """{"epoch":1}""", """{"epoch":2,"a":1}""", """{"epoch":2}""")]
    [InlineData("""{"epoch":1}""", """{"epoch":1,"a":1}""", """{"epoch":2,"b":1}""", """{"a":1,"b":1,"epoch":2}""")]
    // Both have: who is further wins.
    [InlineData("""{"epoch":1,"a":1}""", """{"epoch":3,"a":3}""", """{"epoch":2,"a":2}""", """{"epoch":3,"a":3}""")]
    // Decisions by name are kept side by side, and of one name one is taken whole.
    [InlineData(
        """{"epoch":1,"rules":{}}""",
        """{"epoch":1,"rules":{"x":{"by":"a","why":"a"}}}""",
        """{"epoch":2,"rules":{"x":{"by":"b"},"y":{}}}""",
        """{"epoch":2,"rules":{"x":{"by":"b"},"y":{}}}"""
    )]
    // Two recoveries are never mixed, and what is said of one is added to it.
    [InlineData(
        """{"epoch":1,"last":{"uid":"0"}}""",
        """{"epoch":2,"last":{"uid":"1"}}""",
        """{"epoch":1,"last":{"uid":"0","seen":true}}""",
        """{"epoch":2,"last":{"uid":"1"}}"""
    )]
    [InlineData(
        """{"epoch":1,"last":{"uid":"0"}}""",
        """{"epoch":2,"last":{"uid":"0","errors":1}}""",
        """{"epoch":1,"last":{"uid":"0","seen":true}}""",
        """{"epoch":2,"last":{"errors":1,"seen":true,"uid":"0"}}"""
    )]
    // Of a list one has added an item and the other has removed one.
    [InlineData(
        """{"epoch":1,"demoted":[{"key":"x"}]}""",
        """{"epoch":1,"demoted":[{"key":"x"},{"key":"y"}]}""",
        """{"epoch":2,"demoted":[]}""",
        """{"demoted":[{"key":"y"}],"epoch":2}"""
    )]
    public void Both_changes_are_in_the_row(string before, string ours, string theirs, string expected)
    {
        var merged = RowMerge.Merge(before, ours, theirs, "epoch")!;
        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(expected), JsonNode.Parse(merged)), merged);
    }

    [Theory]
    [InlineData("1", null, "1", null)]
    [InlineData("1", "1", null, null)]
    [InlineData("1", null, "2", "2")]
    [InlineData(null, "1", null, "1")]
    public void A_row_that_one_has_removed_is_gone_unless_the_other_has_changed_it(
        string? before,
        string? ours,
        string? theirs,
        string? expected
    ) => Assert.Equal(expected, RowMerge.Merge(before, ours, theirs, "epoch"));
}
