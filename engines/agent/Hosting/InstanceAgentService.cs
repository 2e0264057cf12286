using Grpc.Core;
using Ham4Db.Agent.Access;
using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Drills;
using Ham4Db.Agent.Elections;
using Ham4Db.Agent.Fencing;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Joining;
using Ham4Db.Agent.MySql;
using Ham4Db.Agent.Protocol;
using Ham4Db.Agent.Rebuilding;
using Ham4Db.Agent.Registration;
using Ham4Db.Engines.Shared.Logging;

namespace Ham4Db.Agent.Hosting;

/// <summary>The service of v2.</summary>
internal sealed class InstanceAgentService(
    InstanceDescriber describer,
    ActionRunner runner,
    OperationDesk desk,
    LeaseTable leases,
    TermFile term,
    PauseFile pause,
    VoterHost votes,
    DrillFaults drills,
    IDatabase database,
    ServerProof proof,
    SourceReport source,
    WriteLease writeLease,
    Heartbeat heartbeat,
    KeptData kept,
    AgentOptions options,
    BackupDonor? donor = null,
    HostSetup? setup = null,
    RecentLog? log = null
) : InstanceAgent.InstanceAgentBase
{
    public override Task<Instance> Describe(DescribeRequest request, ServerCallContext context)
    {
        EnsureRightServer();
        return RequestCheck.CheckSource(request.SourceHost) is var (code, message)
            ? throw new RpcException(new Status(code, message))
            : describer.DescribeAsync(request, context.CancellationToken);
    }

    public override Task<LeaseState> Lease(LeaseRequest request, ServerCallContext context)
    {
        var state = leases.Apply(request);
        state.Promotion = desk.PromotionId;
        return Task.FromResult(state);
    }

    public override Task<KeptTerm> KeepTerm(KeptTerm request, ServerCallContext context)
    {
        EnsureRightServer();
        var answer = term.Keep(request);
        answer.Pause = pause.Read();
        return Task.FromResult(answer);
    }

    public override Task<BallotAnswer> Vote(Ballot request, ServerCallContext context)
    {
        EnsureRightServer();
        return votes.VoteAsync(request);
    }

    public override Task<OwnLog> ReadOwnLog(OwnLogRequest request, ServerCallContext context)
    {
        string[] secrets = [options.Access.Token, options.Server.Token, options.Database.MySql.Password];
        return Task.FromResult(new OwnLog { Text = log?.Read(secrets) ?? "" });
    }

    public override async Task<KeptPause> KeepPause(KeptPause request, ServerCallContext context)
    {
        EnsureRightServer();
        if (pause.Offer(request))
        {
            await heartbeat.TellNowAsync();
        }

        await votes.LeaveIfPausedAsync();

        return pause.Read() ?? new();
    }

    public override async Task<LeaseSilence> ReadLeaseSilence(LeaseSilenceRequest request, ServerCallContext context)
    {
        EnsureRightServer();
        var managers = await heartbeat.AskSilenceAsync(request.Primary, context.CancellationToken);
        var silence = managers.Append(source.Silence).Min();
        return new() { SilentMs = (ulong)silence.TotalMilliseconds, Managers = (uint)managers.Length };
    }

    public override async Task<Revocation> RevokeLease(RevocationRequest request, ServerCallContext context)
    {
        EnsureRightServer();
        return new() { Suspended = await writeLease.TryRevokeAsync(context.CancellationToken) };
    }

    public override Task<KeptDataList> ListKeptData(KeptDataRequest request, ServerCallContext context)
    {
        EnsureRightServer();
        return Task.FromResult(kept.List());
    }

    public override Task<KeptDataList> AcknowledgeKeptData(KeptDataAcknowledgment request, ServerCallContext context)
    {
        EnsureRightServer();
        kept.Acknowledge(request);
        return Task.FromResult(kept.List());
    }

    public override Task<Operation> Act(ActRequest request, ServerCallContext context)
    {
        EnsureRightServer();
        var caller = context.GetHttpContext().Features.Get<Caller>()?.Name ?? "";
        return runner.ActAsync(request, caller, context.CancellationToken);
    }

    public override async Task<DrillAnswer> Drill(DrillRequest request, ServerCallContext context)
    {
        EnsureRightServer();
        if (pause.IsActive)
        {
            throw new RpcException(new Status(StatusCode.FailedPrecondition, PauseFile.Reason));
        }

        await drills.StrikeAsync(request, context.CancellationToken);
        return new();
    }

    public override Task<Operation> GetOperation(OperationRequest request, ServerCallContext context) =>
        Task.FromResult(Find(request.OperationId));

    public override async Task WatchOperation(
        OperationRequest request,
        IServerStreamWriter<Operation> responseStream,
        ServerCallContext context
    )
    {
        while (true)
        {
            var operation = Find(request.OperationId);
            await responseStream.WriteAsync(operation, context.CancellationToken);
            if (operation.Status != OperationStatus.OperationRunning)
            {
                return;
            }
            await desk.NextChangeAsync(request.OperationId, operation.Revision, context.CancellationToken);
        }
    }

    public override async Task<LogPart> ReadLog(LogRequest request, ServerCallContext context)
    {
        EnsureRightServer();
        if (request.Timeline == 0)
        {
            throw new RpcException(new Status(StatusCode.InvalidArgument, "'timeline' is 0; timelines begin at 1."));
        }
        try
        {
            return await database.ReadLogAsync(request.Timeline, request.From, context.CancellationToken)
                ?? throw new RpcException(
                    new Status(StatusCode.Unimplemented, "Reading the WAL is not supported for this engine.")
                );
        }
        catch (ActionFailedException e)
        {
            throw new RpcException(new Status(StatusCode.FailedPrecondition, e.Message));
        }
    }

    public override Task<BackupOffer> OfferBackup(BackupRequest request, ServerCallContext context)
    {
        EnsureRightServer();
        return Task.FromResult(
            donor?.Offer()
                ?? throw new RpcException(
                    new Status(StatusCode.Unimplemented, "Only an agent with the engine mariadb streams backups.")
                )
        );
    }

    public override Task<SetupAnswer> SetUp(SetupRequest request, ServerCallContext context)
    {
        EnsureRightServer();
        return setup?.RunAsync(request, context.CancellationToken)
            ?? throw new RpcException(
                new Status(StatusCode.FailedPrecondition, "This host has not joined. Run 'ham4db-agent join' there.")
            );
    }

    // A description of the wrong server does harm too: the manager would take its death for the member's.
    private void EnsureRightServer()
    {
        if (proof.Refusal is { } problem)
        {
            throw new RpcException(new Status(StatusCode.FailedPrecondition, problem));
        }
    }

    private Operation Find(string id) =>
        desk.Get(id)
        ?? throw new RpcException(
            new Status(StatusCode.NotFound, $"There is no operation '{(id.Length <= 100 ? id : id[..100])}'.")
        );
}
