using System.CommandLine;
using Ham4Db.Core.Operations;

namespace Ham4Db.Cli.Help;

/// <summary>The examples of the help and of the manual's command reference.</summary>
internal static class CommandExamples
{
    private const string Written = """
        init
        init --address db1.example.com
        token
        token --manager
        create shop db1 db2 db3 --database shop
        protect shop db1 db2 db3 --dry-run
        protect shop db1 db2 db3
        storage share shop
        storage copy --from /var/lib/ham4db --to /srv/ham4db
        join db1:3000 --token MANAGER-TOKEN
        router add shop --haproxy --virtual-ip 10.0.0.100 --manager db1:3000 --token TOKEN
        router add shop --pgbouncer --manager db1:3000 --token TOKEN
        discover db1:3306
        alias db1:3306 shop
        status
        status shop
        check shop
        topology shop
        topology shop --at 2030-01-31T03:15:00Z
        recoveries shop
        recoveries 1f33aa68
        recoveries status --cluster shop
        recoveries disable --cluster shop
        recoveries enable --cluster shop
        ack shop --comment "disk replaced"
        clusters
        analysis shop
        problems shop
        detections shop
        desired shop
        desired shop --across-zones on
        agents
        agents forget db3:15000
        managers
        managers forget m3
        history shop
        audit --page 1
        changelog
        operations --cluster shop
        snapshot shop --anonymize
        snapshot-topologies
        switchover shop --dry-run
        switchover shop --to db2
        takeover shop --auto
        set shop max_connections=500 --dry-run
        set shop max_connections=500
        set shop --unset max_connections
        rolling-restart shop
        rolling-restart shop --update --reboot
        downtime begin db3 --reason "new disk" --for 2h
        downtime end db3
        downtime list shop
        drill shop --confirm
        drill shop --fault isolate --switch-back --confirm
        schedule switchover shop --to db2 --at 2030-01-31T04:00Z
        schedule rolling-restart shop --at 2030-02-01T03:00Z
        schedule list shop
        schedule cancel shop 7c41
        maintenance
        maintenance begin db3 --reason upgrade
        maintenance end db3
        replica add db4 --cluster shop
        rebuild db3 --dry-run
        rebuild db3 --confirm
        build db3:5432
        reclone db3:3306
        repair shop
        repair shop --confirm
        hosts
        hosts remove db3
        rebuilds shop
        exports shop
        exports shop --ack 5aeb
        rejoin db1
        forget db3
        pause shop --reason restore --hold-applications
        resume shop
        resume shop --from db1 --confirm
        runbook start-here
        runbook DeadPrimary
        plan shop
        failover shop --dry-run
        failover shop
        report
        recover db1 --dry-run
        accept-primary db1
        place db1 --zone a
        place dr1 dr2 dr3 --site dr
        place db3 --promote never
        site list shop
        site switch dr shop
        site promote dr shop
        site promote dr shop --confirm
        candidates
        candidates register db3 prefer_not
        rotate-passwords shop
        rotate-keys token
        rotate-keys begin
        rotate-keys status
        rotate-keys switch
        rotate-keys finish
        demo
        demo --engine postgresql --fault hang
        up --config /etc/ham4db/ham4db.conf.json --data /var/lib/ham4db
        configuration
        configuration --check /etc/ham4db/ham4db.conf.json
        configuration reload
        webhooks
        webhooks test ops
        webhooks queued
        webhooks dead
        webhooks replay --webhook ops
        receive-hooks --config hooks.json --secrets-file hooks.secret --listen :3100
        kv
        kv submit shop
        names
        names resolve db1:3306
        names register db1:3306 db1.example.com
        names deregister db1:3306
        names reset
        completion bash
        tags db3
        tagged role=backup
        tag db3 role=backup
        untag role --from db3
        pool show shop
        pool submit readers db2 db3
        pool lag shop readers
        can-replicate-from db3 --below db2
        osc-replicas shop
        errant db3
        locate-gtid-errant db3
        restart-replica-statements db3 --query "CHANGE MASTER TO MASTER_DELAY = 60"
        """;

    private static readonly Dictionary<string, string> Values = new(StringComparer.Ordinal)
    {
        ["--below"] = "db2",
        ["--seconds"] = "3600",
        ["--file"] = "binlog.000042",
        ["--process"] = "4711",
    };

    /// <summary>The examples of a command and of its subcommands.</summary>
    public static IEnumerable<string> Of(Command command)
    {
        var path = CommandHelp.PathOf(command);
        var lines = Written
            .Split('\n')
            .Where(line => $"{line} ".StartsWith($"{path} ", StringComparison.Ordinal))
            .ToList();
        if (lines.Count == 0 && OperationRules.Find(path) is not null)
        {
            lines.Add(ForOperation(command));
        }

        return lines.Select(line => $"ham4db {line}");
    }

    // Every operation takes an instance and has a dry run.
    private static string ForOperation(Command command)
    {
        var required = command.Options.Where(option => option.Required);
        var options = required.Select(option => $" {option.Name} {Values[option.Name]}");
        return $"{command.Name} db3{string.Concat(options)} --dry-run";
    }
}
