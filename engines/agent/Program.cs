using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Elections;
using Ham4Db.Agent.Fencing;
using Ham4Db.Agent.Hosting;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Joining;
using Ham4Db.Agent.PostgreSql;
using Ham4Db.Agent.Protocol;

if (await HostCommands.TryRunAsync(args) is { } exitCode)
{
    return exitCode;
}

var check = args is ["--check", ..];
var afterStop = args is ["--after-stop", ..];
var atBoot = args is ["--at-boot", ..];
var beforeStart = args is ["--before-start", ..];
var beforeStop = args is ["--before-stop", ..];
var rest = check || afterStop || atBoot || beforeStart || beforeStop ? args[1..] : args;
if (afterStop && Environment.GetEnvironmentVariable("SERVICE_RESULT") != "watchdog")
{
    return 0;
}

if (rest is ["--version"])
{
    Console.WriteLine($"ham4db-agent {InstanceDescription.AgentVersion}");
    return 0;
}

if (rest is not ([] or ["--config", _]))
{
    Console.Error.WriteLine(
        $"usage: ham4db-agent [--check] [--config FILE] | --version\n       {JoinCommand.Usage}\n       ham4db-agent renew | refresh"
    );
    return 2;
}

using var impersonation = new Impersonation();
AgentOptions options;
try
{
    options = AgentOptionsReader.Read(
        rest is [_, var file]
            ? file
            : Environment.GetEnvironmentVariable("HAM4DB_AGENT_CONFIG") ?? AgentOptionsReader.DefaultFile,
        impersonation
    );
}
catch (ConfigurationException e)
{
    Console.Error.WriteLine(e.Message);
    return 2;
}

if (afterStop)
{
    return HungAgentFence.Run(options, new(options.Database), Console.Error);
}

if (beforeStart)
{
    await PostgreSqlStart.PrepareAsync(options);
    return 0;
}

if (beforeStop)
{
    await MySqlStop.PrepareAsync(options);
    return 0;
}

// A missing device does not keep the agent from starting, because it can fence the server without it.
if (check && options.Fencing.WatchdogDevice is { Length: > 0 } device && !File.Exists(device))
{
    Console.Error.WriteLine($"Fencing:WatchdogDevice is '{device}'; there is no such device.");
    return 2;
}

if (
    options.Database.Engine == Engine.Postgresql
    && PostgreSqlTools.FindMissing(options.Database.BinFolder) is [_, ..] missing
)
{
    Console.Error.WriteLine(
        $"These PostgreSQL programs were not found: {string.Join(", ", missing)}. Set Database:BinFolder to their directory."
    );

    // The agent still starts, because it can fence the server without them.
    if (check)
    {
        return 2;
    }
}

if (check)
{
    Console.WriteLine("The configuration has no errors.");
    return 0;
}
try
{
    await using var app = AgentHost.Build(options);
    if (atBoot)
    {
        SiteReturn.GuardAtBoot(app.Services);
        return 0;
    }

    await AgentHost.StartAsync(app);
    await app.WaitForShutdownAsync();
    return 0;
}
catch (Exception e) when (e is IOException or InvalidDataException or UnauthorizedAccessException)
{
    Console.Error.WriteLine($"The agent cannot start: {e.Message}");
    return 1;
}
