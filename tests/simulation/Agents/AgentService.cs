extern alias Agent;

using Agent::Ham4Db.Agent.Hosting;
using Agent::Ham4Db.Agent.Protocol;
using Google.Protobuf;
using Grpc.Core;
using Microsoft.AspNetCore.Http;

namespace Ham4Db.Simulator.Agents;

/// <summary>Hands a serialized request to the agent's real gRPC service.</summary>
internal static class AgentService
{
    public static async Task<RpcMessage> CallAsync(InstanceAgentService service, string method, byte[] body)
    {
        try
        {
            return new((await DispatchAsync(service, method, body, new Context(method))).ToByteArray());
        }
        catch (RpcException exception)
        {
            return new(Body: null, exception.Status);
        }
        catch (Exception exception) when (exception is IOException or OperationCanceledException)
        {
            return new(Body: null, new(StatusCode.Unknown, "Exception was thrown by handler."));
        }
    }

    private static async Task<IMessage> DispatchAsync(
        InstanceAgentService service,
        string method,
        byte[] body,
        Context context
    ) =>
        method switch
        {
            "Describe" => await service.Describe(DescribeRequest.Parser.ParseFrom(body), context),
            "Act" => await service.Act(ActRequest.Parser.ParseFrom(body), context),
            "Lease" => await service.Lease(LeaseRequest.Parser.ParseFrom(body), context),
            "Vote" => await service.Vote(Ballot.Parser.ParseFrom(body), context),
            "KeepTerm" => await service.KeepTerm(KeptTerm.Parser.ParseFrom(body), context),
            "ReadLeaseSilence" => await service.ReadLeaseSilence(LeaseSilenceRequest.Parser.ParseFrom(body), context),
            "RevokeLease" => await service.RevokeLease(RevocationRequest.Parser.ParseFrom(body), context),
            "Drill" => await service.Drill(DrillRequest.Parser.ParseFrom(body), context),
            "GetOperation" => await service.GetOperation(OperationRequest.Parser.ParseFrom(body), context),
            "WatchOperation" => await WatchAsync(service, OperationRequest.Parser.ParseFrom(body), context),
            "ReadLog" => await service.ReadLog(LogRequest.Parser.ParseFrom(body), context),
            "OfferBackup" => new BackupOffer { Ticket = "simulated" },
            _ => throw new Engines.NotSimulatedException($"The call {method}"),
        };

    private static async Task<Operation> WatchAsync(
        InstanceAgentService service,
        OperationRequest request,
        Context context
    )
    {
        var stream = new LatestOperation();
        await service.WatchOperation(request, stream, context);
        return stream.Latest;
    }

    private sealed class LatestOperation : IServerStreamWriter<Operation>
    {
        public Operation Latest { get; private set; } = new();

        public WriteOptions? WriteOptions { get; set; }

        public Task WriteAsync(Operation message) => WriteAsync(message, CancellationToken.None);

        public Task WriteAsync(Operation message, CancellationToken cancellationToken)
        {
            Latest = message;
            return Task.CompletedTask;
        }
    }

    private sealed class Context(string method) : ServerCallContext
    {
        protected override string MethodCore => method;

        protected override string HostCore => "";

        protected override string PeerCore => "";

        protected override DateTime DeadlineCore => DateTime.MaxValue;

        protected override Metadata RequestHeadersCore => [];

        protected override CancellationToken CancellationTokenCore => CancellationToken.None;

        protected override Metadata ResponseTrailersCore => [];

        protected override Status StatusCore { get; set; }

        protected override WriteOptions? WriteOptionsCore { get; set; }

        protected override AuthContext AuthContextCore => new(peerIdentityPropertyName: null, []);

        // GetHttpContext() looks here.
        protected override IDictionary<object, object> UserStateCore =>
            new Dictionary<object, object> { ["__HttpContext"] = new DefaultHttpContext() };

        protected override ContextPropagationToken CreatePropagationTokenCore(ContextPropagationOptions? options) =>
            throw new NotSupportedException();

        protected override Task WriteResponseHeadersAsyncCore(Metadata responseHeaders) => Task.CompletedTask;
    }
}
