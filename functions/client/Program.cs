using Ham4Db.Cli;
using Ham4Db.Client;

var environment = CliEnvironment.OfProcess();
return QuickCommands.Parse(args, environment) is { } parsed
    ? await CommandLine.InvokeAsync(parsed, environment)
    : FullProgram.Become(args);
