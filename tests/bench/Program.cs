using Ham4Db.Bench;
using Ham4Db.Bench.Rivals;
using Ham4Db.Bench.Soak;
using Ham4Db.Topologies;

if (BenchArguments.Find(args, "--service") is { } service)
{
    Contender.Service = [service];
}
if (BenchArguments.Find(args, "--agent") is { } agent)
{
    AgentExecutable.Command = [agent];
}
return args switch
{
    ["failover", .. var rest] => await FailoverBench.RunAsync(rest),
    ["failover-round", var fault] => await OpenGaussRound.RunAsync(fault),
    ["rolling-restart", .. var rest] => await RollingRestartBench.RunAsync(rest),
    ["site-switch", .. var rest] => await SiteSwitchBench.RunAsync(rest),
    ["idle", .. var rest] => await IdleBench.RunAsync(rest),
    ["soak", .. var rest] => await SoakBench.RunAsync(rest),
    ["switchovers", .. var rest] => await SwitchoverSeries.RunAsync(rest),
    ["planned", .. var rest] => await PlannedWork.RunAsync(rest),
    ["probe", .. var rest] => await ProbeBench.RunAsync(rest),
    ["relocate", .. var rest] => await RelocateBench.RunAsync(rest),
    ["analyse", .. var rest] => AnalyseBench.Run(rest),
    ["agent", .. var rest] => await AgentBench.RunAsync(rest),
    ["copy", .. var rest] => await CopyBench.RunAsync(rest),
    ["api", .. var rest] => await ApiBench.RunAsync(rest),
    ["scale", .. var rest] => await ScaleBench.RunAsync(rest),
    ["overload", .. var rest] => await OverloadBench.RunAsync(rest),
    ["cost", .. var rest] => await CostBench.RunAsync(rest),
    ["storage", .. var rest] => await StorageBench.RunAsync(rest),
    ["web", .. var rest] => await WebBench.RunAsync(rest),
    [ApiServer.Argument, var folder, var clusters, var large, var hasProblems] => await ApiServer.RunAsync(
        folder,
        bool.Parse(hasProblems),
        int.Parse(clusters),
        int.Parse(large)
    ),
    _ => Usage(),
};

static int Usage()
{
    Console.Error.WriteLine(
        "usage: ./bench.sh failover [--rounds N] [--engine mariadb|mysql|postgresql|opengauss] [--fault kill|hang|partition|takeover] [--protected] [--via haproxy|haproxy-agent|pgbouncer] [--rival 'COMMAND {config}'] [--host 'COMMAND {port}'] [--managers N] [--settle SECONDS] [--service /usr/bin/ham4db] [--agent /usr/bin/ham4db-agent] [--before FILE] | idle [--rounds N] [--service FILE] [--before FILE] | soak [--minutes N] [--service FILE] [--agent FILE] | switchovers [--count N] [--service FILE] [--agent FILE] | planned [--switchovers N] [--upgrades N] [--service FILE] [--agent FILE] | rolling-restart [--rounds N] | site-switch [--engine mariadb|postgresql] [--rounds N] | probe [--seconds N] | relocate [--rounds N] [--replicas N] [--engine mariadb|mysql] [--parallel 1,5,20] | analyse [--rounds N] | agent [--rounds N] | copy [--engine mariadb|mysql|postgresql] [--megabytes N] [--rounds N] | api [--seconds N] [--only TEXT] [--clusters N] [--memory MB] | scale [--instances 100,1000,5000] [--seconds N] [--kills N] [--service FILE] [--before FILE] | overload [--instances N] [--seconds N] [--service FILE] [--before FILE] | cost [--instances 100,1000] [--seconds N] [--writes 0,10] | storage [--rounds N] | web [--clusters N] [--large N] [--updates N] | hosts [--engine mariadb,postgresql] [--via haproxy|pgbouncer] [--events switchover,crash,host,address,cost] [--rounds N] [--rivals] | faults [--seed N] [--rounds N] [--engine mariadb|mysql|postgresql] | simulate [--seed N] [--rounds N] | replay SEED|FILE"
    );
    return 2;
}
