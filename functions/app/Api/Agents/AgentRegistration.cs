using System.Net;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Work;
using Microsoft.AspNetCore.Http;

namespace Ham4Db.Functions.Api;

/// <summary>Takes heartbeats in: checks them, keeps what they say, and makes the instance beside the agent known.</summary>
internal sealed class AgentRegistration(
    AgentReportRules rules,
    AgentDirectory directory,
    AgentWarnings warnings,
    AgentMatching matching,
    AgentProblemLog problems,
    MisdirectedAgents misdirected,
    FleetReader reader,
    FleetStore store,
    Discovery discovery,
    EngineRegistry engines,
    Audit audit,
    TimeProvider time,
    Ham4DbOptions options,
    ILogger<AgentRegistration> logger
)
{
    private static readonly TimeSpan DiscoveryTime = TimeSpan.FromSeconds(15);

    /// <summary>Takes a heartbeat in. The same one again changes nothing but the time at which the agent was seen.</summary>
    /// <returns>The agent as it is known now.</returns>
    /// <exception cref="OperationException">The heartbeat says something that is not allowed, or is not to be answered now.</exception>
    public async Task<AgentRecord> RegisterAsync(
        AgentReport report,
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        try
        {
            return await AcceptAsync(report, context, cancellationToken);
        }
        catch (OperationException exception) when (exception.Error != OperationError.Conflict)
        {
            problems.Write(report.Id, $"Its registration was refused: {exception.Message}");
            throw;
        }
    }

    /// <summary>Takes the heartbeat of an agent that manages another server than the one at its address.</summary>
    /// <exception cref="OperationException">The heartbeat says something that is not allowed.</exception>
    public void Refuse(AgentReport report, string problem)
    {
        rules.Check(report);
        misdirected.Hear(report, problem);
        problems.Write(report.Id, problem);
    }

    /// <summary>Logs and returns the warning about an agent that matches no server although discovery has had its time.</summary>
    public async Task<string?> WarnIfUnmatchedAsync(AgentRecord agent, CancellationToken cancellationToken)
    {
        if (
            IsLeftToSetup(agent)
            || agent.SeenAt - agent.FirstSeenAt < DiscoveryTime
            || warnings.Unmatched(agent) is not { } warning
            || !await matching.IsUnmatchedAsync(agent, cancellationToken)
        )
        {
            return null;
        }
        problems.Write(agent.Report.Id, warning);
        return warning;
    }

    private async Task<AgentRecord> AcceptAsync(
        AgentReport report,
        HttpContext context,
        CancellationToken cancellationToken
    )
    {
        HostAuthenticator.EnsureOwn(context, report);
        rules.Check(report);
        await directory.RefreshAsync(cancellationToken);
        if (await directory.IsHeldAsync(report, cancellationToken))
        {
            throw new OperationException(
                OperationError.Conflict,
                $"A standby is about to replace the instance managed by {report.Id}, which could not be reached: treat this as the loss of the manager."
            );
        }
        var known = directory.Find(report.Id);
        if (known is null && !directory.HasRoom)
        {
            throw OperationException.Refused(
                $"{AgentDirectory.MaxCount} agents are registered, which is the limit; forget some with DELETE /api/v2/agents/address:port."
            );
        }
        var host = known?.Host ?? report.Address;
        if (known?.Report != report || time.GetUtcNow() - known.SeenAt > AgentFreshness.WriteEvery)
        {
            await rules.CheckAddressAsync(report, IsFromHere(context), cancellationToken);
            host = await matching.FindHostAsync(report, known, cancellationToken);
        }
        else if (await matching.IsUnmatchedAsync(known, cancellationToken))
        {
            // Discovery learns the server's name only after the first heartbeat.
            host = await matching.FindHostAsync(report, known, cancellationToken);
        }

        var (present, before, isWritten) = await directory.HearAsync(report, host, cancellationToken);
        if (before?.Report != present.Report)
        {
            await NotifyAsync(present, before, context.Caller());
        }
        if (isWritten && !IsLeftToSetup(present))
        {
            await DiscoverAsync(present, context.Caller(), cancellationToken);
        }
        return present;
    }

    // Behind a proxy, which the Functions host is too, every connection comes from this machine.
    private static bool IsFromHere(HttpContext context) =>
        context.Connection.RemoteIpAddress is { } address
        && IPAddress.IsLoopback(address)
        && !context.Request.Headers.ContainsKey("X-Forwarded-For");

    // A joined server has no account for the manager until "create" or "protect", which then discover it.
    private bool IsLeftToSetup(AgentRecord agent) =>
        options.Stored.FindHost(agent.Report.Address) is { Key.Engine: not DatabaseEngine.OpenGauss };

    private async Task NotifyAsync(AgentRecord present, AgentRecord? before, Caller caller)
    {
        var report = present.Report;
        if (before is null)
        {
            AgentLog.Registered(logger, report.Id, report.Engine, report.Version);
            await audit.WriteAsync(
                "register-agent",
                "",
                present.Instance,
                caller,
                $"The agent at {report.Id} registered."
            );
        }
        else if (before.Report.WithoutLease() != report.WithoutLease())
        {
            AgentLog.Changed(logger, report.Id);
        }

        if (report.IsSuspended && before is not { Report.IsSuspended: true })
        {
            await audit.WriteAsync("self-fenced", "", present.Instance, caller, AgentWarnings.Suspended);
        }

        if (warnings.SelfFencing(report) is { } warning)
        {
            AgentLog.Problem(logger, report.Id, warning);
        }
    }

    private async Task DiscoverAsync(AgentRecord present, Caller caller, CancellationToken cancellationToken)
    {
        if (
            present.Instance is not { } key
            || !engines.Has(key.Engine)
            || discovery.IsIgnored(key)
            || await reader.FindInstanceAsync(key, cancellationToken) is not null
        )
        {
            return;
        }
        // The operator who forgot the agent wanted it to stay away for that time.
        if (
            (await store.Forgotten.ListAsync(cancellationToken)).Any(forgotten =>
                forgotten.Key == key && forgotten.Until > time.GetUtcNow()
            )
        )
        {
            return;
        }
        await DurableStart.TryAsync(
            caller.Client,
            DurableNames.DiscoverLater,
            key,
            InstanceIds.Of("discover-agent", FleetTables.RowKey(key)),
            cancellationToken
        );
    }
}
