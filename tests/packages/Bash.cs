namespace Ham4Db.Packages.Tests;

/// <summary>Commands as an administrator types them; each must succeed.</summary>
internal static class Bash
{
    /// <param name="script">The commands.</param>
    /// <param name="prefix">What starts the shell elsewhere than in the repository.</param>
    /// <returns>What they printed.</returns>
    public static async Task<string> RunAsync(string script, params string[] prefix)
    {
        string[] command = [.. prefix, "bash", "-ec", script];
        var run = await ProgramRun.OfAsync(command[0], command[1..], limit: TimeSpan.FromMinutes(25));
        Assert.True(run.Code == 0, $"Exit code {run.Code} of\n{script}\n{run.Output}\n{run.Errors}");
        return run.Output.Trim();
    }
}
