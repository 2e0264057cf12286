using Ham4Db.Agent.OpenGauss;

namespace Ham4Db.Agent.Tests.Parsing;

/// <summary>Releases as their catalogues have them.</summary>
public sealed class DialectTests
{
    [Theory]
    [InlineData("gsql (openGauss 2.0.0 build 78689da9) compiled at", "2.0.0", false)]
    [InlineData("gsql (openGauss 3.0.5 build 0)", "3.0.5", false)]
    [InlineData("gsql (openGauss 3.0.6 build 0)", "3.0.6", true)]
    [InlineData("gsql (openGauss 3.1.1 build 0)", "3.1.1", false)]
    [InlineData("gsql (openGauss-lite 5.0.3 build 0)", "5.0.3", false)]
    [InlineData("gsql (openGauss 6.0.0-RC1 build 0)", "6.0.0-RC1", false)]
    [InlineData("gsql (openGauss-lite 6.0.2 build )", "6.0.2", true)]
    [InlineData("gsql (openGauss 7.0.0-RC1 build 0)", "7.0.0-RC1", true)]
    [InlineData("gs_ctl (openGauss) 9.2.4", "", false)]
    [InlineData("", "", false)]
    public void Only_a_release_that_has_the_function_is_asked_by_it(string text, string release, bool hasFunction)
    {
        var dialect = OpenGaussDialect.Parse(text);
        Assert.Equal((release, hasFunction), (dialect.Release, dialect.HasRecvLocations));
    }
}
