using Ham4Db.Cli;

namespace Ham4Db.EndToEnd.Tests.Support;

/// <summary>The command line, run in the test's process.</summary>
public static class Commands
{
    /// <summary>Runs a command that must end with an exit code, and returns its output.</summary>
    public static async Task<string> RunAsync(string[] arguments, int expected = 0)
    {
        using var output = new StringWriter { NewLine = "\n" };
        using var error = new StringWriter { NewLine = "\n" };
        var environment = new CliEnvironment
        {
            Output = output,
            Error = error,
            Variable = _ => null,
        };
        var code = await CommandLine.RunAsync(arguments, environment, TestContext.Current.CancellationToken);
        Assert.True(code == expected, $"{string.Join(' ', arguments)}: {error}");
        return output.ToString();
    }
}
