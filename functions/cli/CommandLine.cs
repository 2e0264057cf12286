using System.CommandLine;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using Ham4Db.Cli.Commands;
using Ham4Db.Cli.Commands.Setup;
using Ham4Db.Cli.Help;
using Ham4Db.Cli.OldNames;
using Ham4Db.Cli.Rendering;
using Ham4Db.Cli.Snapshots;
using Ham4Db.Engines.Shared.Joining;

namespace Ham4Db.Cli;

/// <summary>The command line as a whole: all commands, and how errors become sentences and exit codes.</summary>
internal static class CommandLine
{
    // What a command started must be stopped; only then may the process end.
    private static readonly TimeSpan CleanUpTime = TimeSpan.FromSeconds(30);

    /// <summary>Runs one command.</summary>
    /// <returns>One of <see cref="ExitCodes"/>.</returns>
    public static async Task<int> RunAsync(
        IReadOnlyList<string> args,
        CliEnvironment environment,
        CancellationToken cancellationToken = default
    )
    {
        if (args.Count == 0)
        {
            var code = await RunAsync([StatusCommand.Name], environment, cancellationToken);
            await (code == ExitCodes.Ok ? environment.Output : environment.Error).WriteLineAsync(
                "\nMore commands: ham4db --help",
                CancellationToken.None
            );
            return code;
        }

        if (OldOptions.AreMeant(args))
        {
            return await GuardedAsync(() => OldCommandLine.RunAsync(args, environment, cancellationToken), environment);
        }
        var root = Create(environment);
        var parsed = root.Parse(args);
        // Help is given whatever else is wrong.
        if (parsed is { Errors.Count: > 0, Action: ParseErrorAction or null })
        {
            foreach (var error in parsed.Errors)
            {
                await environment.Error.WriteLineAsync(error.Message, CancellationToken.None);
            }

            if (Suggestions.For(parsed) is { } suggestion)
            {
                await environment.Error.WriteLineAsync(suggestion, CancellationToken.None);
            }

            var path = $"ham4db {CommandHelp.PathOf(parsed.CommandResult.Command)}".TrimEnd();
            await environment.Error.WriteLineAsync($"Run '{path} --help' for usage.", CancellationToken.None);
            return ExitCodes.Usage;
        }

        return await InvokeAsync(parsed, environment, cancellationToken);
    }

    /// <summary>Runs a command that has been parsed without an error.</summary>
    /// <returns>One of <see cref="ExitCodes"/>.</returns>
    public static Task<int> InvokeAsync(
        ParseResult parsed,
        CliEnvironment environment,
        CancellationToken cancellationToken = default
    )
    {
        var invocation = new InvocationConfiguration
        {
            Output = environment.Output,
            Error = environment.Error,
            EnableDefaultExceptionHandler = false,
            ProcessTerminationTimeout = CleanUpTime,
        };
        return GuardedAsync(() => parsed.InvokeAsync(invocation, cancellationToken), environment);
    }

    private static async Task<int> GuardedAsync(Func<Task<int>> run, CliEnvironment environment)
    {
        try
        {
            return await run();
        }
        catch (CliException exception)
        {
            await environment.Error.WriteLineAsync(SafeText.Clean(exception.Message, keepLines: true));
            return exception.ExitCode;
        }
        catch (JoinException exception)
        {
            await environment.Error.WriteLineAsync(SafeText.Clean(exception.Message, keepLines: true));
            return exception.IsUnreachable ? ExitCodes.Unreachable : ExitCodes.Failed;
        }
        catch (OperationCanceledException)
        {
            return ExitCodes.Interrupted;
        }
        catch (Exception exception)
        {
            // The error is unexpected, so a bug report needs the whole stack trace.
            await environment.Error.WriteLineAsync(
                $"Internal error in ham4db: {SafeText.Clean(exception.ToString(), keepLines: true)}"
            );
            return ExitCodes.Failed;
        }
    }

    /// <summary>All commands.</summary>
    internal static RootCommand Create(CliEnvironment environment)
    {
        var root = new RootCommand(
            $"""
            Ham4Db monitors database clusters and replaces failed primaries.
            'up' runs the manager. Other commands connect to it at --api, HAM4DB_API or {ClientCommand.DefaultApi}.
            With -c, commands and options are those of orchestrator-client: 'ham4db -c topology -i db1:3306'; '-c help' lists them.
            """
        )
        {
            StatusCommand.Create(environment),
            RunbookCommand.Create(environment),
            UpCommand.Create(environment),
            DemoCommand.Create(environment),
            DiscoverCommand.Create(environment),
            ForgetCommand.Create(environment),
            ClustersCommand.Create(environment),
            TopologyCommand.Create(environment, SnapshotOption.TopologyAsync),
            AnalysisCommand.Create(environment, SnapshotOption.AnalysisAsync),
            PlanCommand.Create(environment),
            SnapshotCommand.Create(environment),
            RecoverCommand.Create(environment),
            FailoverCommand.Create(environment),
            SwitchoverCommand.Create(environment),
            RollingRestartCommand.Create(environment),
            PlaceCommand.Create(environment),
            SiteCommand.Create(environment),
            DrillCommand.Create(environment),
            ScheduleCommand.Create(environment),
            TakeoverCommand.Create(environment),
            RecoveriesCommand.Create(environment),
            AckCommand.Create(environment),
            DowntimeCommand.Create(environment),
            MaintenanceCommand.Create(environment),
            CandidateCommand.Create(environment),
            PoolCommand.Create(environment),
            KeyCommand.Create(environment),
            WebhooksCommand.Create(environment),
            ReceiveHooksCommand.Create(environment),
            OperationsCommand.Create(environment),
            CanReplicateCommand.Create(environment),
            AliasCommand.Create(environment),
            AgentsCommand.Create(environment),
            ManagersCommand.Create(environment),
            NamesCommand.Create(environment),
            ConfigurationCommand.Create(environment),
            StorageCommand.Create(environment),
            CompletionCommand.Create(environment),
            ErrantCommand.Create(environment),
            ExportsCommand.Create(environment),
            RejoinCommand.Create(environment),
            AcceptPrimaryCommand.Create(environment),
            CheckCommand.Create(environment),
            DesiredCommand.Create(environment),
            ReplicaLinesCommand.Locate(environment),
            ReplicaLinesCommand.Statements(environment),
        };
        Command[] further =
        [
            InitCommand.Create(environment),
            JoinCommand.Create(environment),
            RouterCommand.Create(environment),
            SetCommand.Create(environment),
            RepairCommand.Create(environment),
            ReportCommand.Create(environment),
            .. PauseCommands.Create(environment),
            .. SetupCommands.Create(environment),
            .. HostCommands.Create(environment),
            RotateKeysCommand.Create(environment),
            .. ProblemsCommand.Create(environment),
            .. TagCommands.Create(environment),
            .. RebuildCommands.Create(environment),
            .. HistoryCommands.Create(environment),
            .. OperationCommand.CreateAll(environment),
        ];
        foreach (var command in further)
        {
            root.Add(command);
        }
        var all = new Option<bool>("--all") { Description = "With --help, list all commands." };
        root.Add(all);
        foreach (var help in root.Options.OfType<HelpOption>())
        {
            help.Action = new CommandHelp((HelpAction)help.Action!, all);
        }
        return root;
    }
}
