using Ham4Db.Agent.Commands;
using Ham4Db.Agent.Configuration;

namespace Ham4Db.Agent.Instances;

/// <summary>The database's programs with this instance's folders and time limits.</summary>
internal sealed class DatabasePrograms(DatabaseOptions options, CommandRunner runner)
{
    public string DataFolder => options.DataFolder;

    private IEnumerable<KeyValuePair<string, string>> Variables { get; init; } = [];

    /// <summary>The same programs with a server's variables. Root takes none, because LD_PRELOAD or PATH would run the server owner's code.</summary>
    public DatabasePrograms With(IEnumerable<KeyValuePair<string, string>> variables) =>
        Environment.IsPrivilegedProcess ? this : new(options, runner) { Variables = variables };

    public bool Has(string program) => IsIn(options.BinFolder, program);

    /// <summary>Whether a program is in a directory. An empty name stands for the PATH.</summary>
    public static bool IsIn(string binFolder, string program) =>
        binFolder.Length > 0
            ? File.Exists(Path.Combine(binFolder, program))
            : (Environment.GetEnvironmentVariable("PATH") ?? "")
                .Split(':', StringSplitOptions.RemoveEmptyEntries)
                .Any(folder => File.Exists(Path.Combine(folder, program)));

    /// <summary>A question: short.</summary>
    public Task<CommandResult> QueryAsync(
        string program,
        IReadOnlyList<string> arguments,
        CancellationToken cancellationToken
    ) => runner.RunAsync(CommandFor(program, arguments, options.QueryTimeout), cancellationToken);

    /// <summary>Runs a configured command, which need not be one of the database's programs.</summary>
    public Task<CommandResult> RunAsync(Command command, CancellationToken cancellationToken) =>
        runner.RunAsync(command, cancellationToken);

    /// <summary>A step of an action.</summary>
    /// <exception cref="ActionFailedException">It failed.</exception>
    public async Task<CommandResult> DoAsync(
        string program,
        IReadOnlyList<string> arguments,
        IActionProgress? progress,
        CancellationToken cancellationToken
    )
    {
        var result = await TryAsync(
            program,
            arguments,
            options.ActionTimeout,
            progress,
            endsChildren: false,
            cancellationToken
        );
        return result.Succeeded ? result : throw new ActionFailedException(program, result);
    }

    /// <summary>A step that has a time of its own; whatever the exit code is.</summary>
    public Task<CommandResult> TryAsync(
        string program,
        IReadOnlyList<string> arguments,
        TimeSpan timeout,
        CancellationToken cancellationToken
    ) => TryAsync(program, arguments, timeout, null, endsChildren: false, cancellationToken);

    /// <summary>A step that may take hours; whatever the exit code is.</summary>
    public Task<CommandResult> BuildAsync(
        string program,
        IReadOnlyList<string> arguments,
        IActionProgress progress,
        CancellationToken cancellationToken
    ) => TryAsync(program, arguments, options.BuildTimeout, progress, endsChildren: true, cancellationToken);

    /// <summary>A question with a long answer, which is taken line by line; returns when all of it was taken.</summary>
    public Task<CommandResult> ReadAsync(
        string program,
        IReadOnlyList<string> arguments,
        TimeSpan timeout,
        Action<string> onLine,
        CancellationToken cancellationToken
    ) =>
        runner.RunAsync(
            CommandFor(program, arguments, timeout) with
            {
                OnLine = onLine,
                StartsNothing = true,
            },
            cancellationToken
        );

    private Task<CommandResult> TryAsync(
        string program,
        IReadOnlyList<string> arguments,
        TimeSpan timeout,
        IActionProgress? progress,
        bool endsChildren,
        CancellationToken cancellationToken
    ) =>
        runner.RunAsync(
            CommandFor(program, arguments, timeout) with
            {
                EndsChildren = endsChildren,
                Variables = Variables,
                OnProcess = progress is null ? null : progress.Works,
                OnLine = progress is null ? null : line => Report(program, line, progress),
            },
            cancellationToken
        );

    public Command CommandFor(string program, IReadOnlyList<string> arguments, TimeSpan timeout) =>
        new(PathOf(program), arguments, timeout) { Setting = "Database:BinFolder" };

    // A server that gs_ctl starts prints its own log there too, with warnings that need no action.
    private static void Report(string program, string line, IActionProgress progress)
    {
        var percent = PercentIn(line);
        if (program != "gs_ctl" || percent is not null || line.Contains("[gs_ctl]", StringComparison.Ordinal))
        {
            progress.Say(line.Trim(), percent);
        }
    }

    private string PathOf(string program) =>
        options.BinFolder.Length > 0 ? Path.Combine(options.BinFolder, program) : program;

    // "12345/67890 kB (18%), 0/1 tablespace" and the like.
    private static int? PercentIn(string line)
    {
        var end = line.IndexOf('%', StringComparison.Ordinal);
        var start = end;
        while (start > 0 && char.IsAsciiDigit(line[start - 1]))
        {
            start--;
        }
        return end > 0 && int.TryParse(line.AsSpan(start, end - start), out var percent) && percent <= 100
            ? percent
            : null;
    }
}
