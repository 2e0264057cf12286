using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;
using Ham4Db.Engines.Shared.Joining;

namespace Ham4Db.Agent.Joining;

/// <summary>The agent's commands for joined hosts.</summary>
internal static class HostCommands
{
    /// <returns>The exit code; null if the arguments name none of these commands.</returns>
    public static async Task<int?> TryRunAsync(string[] arguments)
    {
        try
        {
            return arguments switch
            {
                ["join", .. var rest] => await JoinCommand.RunAsync(rest),
                ["renew"] => await RenewAsync(),
                ["refresh"] => await RefreshCommand.RunAsync(),
                ["server", "start"] => await RootHelper.ControlAsync(SetupStep.SetupStart),
                ["server", "stop"] => await RootHelper.ControlAsync(SetupStep.SetupStop),
                ["helper", var name, var unit, var socket, var optionFile] => await RootHelper.ServeAsync(
                    new MySqlSetup(new(name, unit, socket, optionFile)),
                    unit
                ),
                ["helper", var unit] => await RootHelper.ServeAsync(new PostgreSqlUnit(unit), unit),
                _ => null,
            };
        }
        catch (Exception exception)
            when (exception
                    is JoinException
                        or ActionFailedException
                        or ConfigurationException
                        or IOException
                        or UnauthorizedAccessException
            )
        {
            await Console.Error.WriteLineAsync(exception.Message);
            return 1;
        }
    }

    private static async Task<int> RenewAsync()
    {
        using var impersonation = new Impersonation();
        var options = AgentOptionsReader.Read(AgentOptionsReader.DefaultFile, impersonation);
        if (options.HostFolder.Length == 0)
        {
            throw new JoinException("This host has not joined, so Ham4Db does not issue its certificate.");
        }

        using var sync = new HostSync(options);
        await sync.RunAsync(renews: true, CancellationToken.None);
        Console.WriteLine("The certificate is renewed. The server loads it within ten seconds.");
        return 0;
    }
}
