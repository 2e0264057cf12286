using System.CommandLine;
using Ham4Db.Cli.Client;
using Ham4Db.Cli.Rendering;

namespace Ham4Db.Cli.Commands;

/// <summary><c>managers</c>: the running and the missing managers.</summary>
internal static class ManagersCommand
{
    public static Command Create(CliEnvironment environment) =>
        ClientCommand.Create(
            "managers",
            "Show the running managers, and those that are missing.",
            environment,
            [ForgetPartCommand.Create("manager", "Its name.", environment)],
            async (run, cancellationToken) =>
            {
                var answer = await run.Api.GetAsync(ApiClient.Path("v2", "managers"), cancellationToken);
                await run.ShowAsync(answer, _ => Show(run.Screen, answer.Read<List<ManagerModel>>()));
            }
        );

    private static void Show(Screen screen, List<ManagerModel> managers) =>
        RowsView.Show(
            screen,
            "The manager has not read its store yet.",
            ["Name", "Address", "State", "Version", "Monitors"],
            managers.Select(manager =>
                (string?[])[manager.Name, manager.Address, StateOf(manager), manager.Version, WorkOf(manager)]
            )
        );

    private static string WorkOf(ManagerModel manager) =>
        manager.Clusters switch
        {
            0 => "",
            1 => "1 cluster",
            var count => $"{count} clusters",
        };

    private static string StateOf(ManagerModel manager) =>
        manager switch
        {
            { IsMissing: true } => $"missing since {manager.SeenAt:u}",
            { IsDiskFull: true } => "running, but its disk is full",
            { IsOverloaded: true } => "running, but overloaded",
            { IsLead: true } => "running, leads",
            _ => "running",
        };
}
