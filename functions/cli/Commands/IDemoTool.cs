namespace Ham4Db.Cli.Commands;

/// <summary>What <c>ham4db demo</c> starts.</summary>
internal interface IDemoTool
{
    /// <exception cref="CliException">The demo could not start, or its failover went wrong.</exception>
    Task RunAsync(CliEnvironment environment, DemoOptions options, CancellationToken cancellationToken);
}
