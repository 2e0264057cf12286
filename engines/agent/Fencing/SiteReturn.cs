using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Elections;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Fencing;

/// <summary>
/// Keeps a primary that went down with its host, or while it was cut off, from writing until a manager confirms it.
/// A standby site may have been promoted meanwhile, and the replicas at the old site would still acknowledge commits
/// and renew the lease.
/// </summary>
internal static class SiteReturn
{
    /// <summary>Applies the rule before the server starts, while no agent runs.</summary>
    public static void GuardAtBoot(IServiceProvider services)
    {
        var store = services.GetRequiredService<StateStore>();
        if (services.GetRequiredService<PauseFile>().IsActive || services.GetRequiredService<VoterFile>().IsEnrolled)
        {
            return;
        }

        var server = services.GetRequiredService<ServerProcess>().Read().Process;
        var lease = store.LoadLease();
        if (Guard(lease, server, services.GetRequiredService<IDatabase>()) is var guarded && guarded != lease)
        {
            store.SaveLease(guarded);
        }
    }

    /// <summary>Applies the rule when the host or the agent starts, and when a server that is cut off has stopped.</summary>
    /// <returns>The lease from now on.</returns>
    public static StoredLease Guard(StoredLease lease, DatabaseProcess server, IDatabase database)
    {
        var hasOutlivedAgent = server.Alive && server.Pid == lease.WriterPid;
        if (!lease.HasStandbySite || hasOutlivedAgent)
        {
            return lease;
        }

        // MySQL and MariaDB start read-only, and only a manager changes that.
        if (!database.CanDemote || database.StartsReadOnly(server.Pid))
        {
            return lease with { AwaitsManager = lease.AwaitsManager || lease.IsSuspended };
        }

        database.BlockRestart();
        return lease with { IsSuspended = true, AwaitsManager = true };
    }
}
