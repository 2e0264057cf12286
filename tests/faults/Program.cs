using Ham4Db.Faults.Tests;
using Xunit.MicrosoftTestingPlatform;
using Xunit.Runner.InProc.SystemConsole;

return args switch
{
    ["lab", .. var rest] => await LabCommand.RunAsync(rest),
    [Isolation.Command, var folder, var service, var stalls] => await Isolation.ServeAsync(
        folder,
        service,
        int.Parse(stalls)
    ),
    _ when args.Contains("--server") => await TestPlatformTestFramework.RunAsync(
        args,
        SelfRegisteredExtensions.AddSelfRegisteredExtensions
    ),
    _ => await ConsoleRunner.Run(args),
};
