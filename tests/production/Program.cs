using Ham4Db.Production.Tests;
using Xunit.MicrosoftTestingPlatform;
using Xunit.Runner.InProc.SystemConsole;

return args switch
{
    ["hosts", .. var rest] => await HostsBench.RunAsync(rest),
    [PooledClient.Command, var engine, var port, var password, .. var addresses] => await PooledClient.RunAsync(
        engine,
        port,
        password,
        addresses
    ),
    _ when args.Contains("--server") => await TestPlatformTestFramework.RunAsync(
        args,
        SelfRegisteredExtensions.AddSelfRegisteredExtensions
    ),
    _ => await ConsoleRunner.Run(args),
};
