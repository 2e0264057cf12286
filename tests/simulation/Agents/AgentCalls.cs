using System.Net.Sockets;
using Google.Protobuf;
using Grpc.Core;

namespace Ham4Db.Simulator.Agents;

/// <summary>A message of the agent's service, or the status that ends a call.</summary>
internal sealed record RpcMessage(byte[]? Body, Status Status = default);

/// <summary>Carries the real client's gRPC calls over the simulated network.</summary>
internal sealed class AgentCalls(World world, SimProcess caller, HostAgent agent) : CallInvoker
{
    public override AsyncUnaryCall<TResponse> AsyncUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method,
        string? host,
        CallOptions options,
        TRequest request
    )
    {
        var response = SendAsync<TResponse>(method.Name, (IMessage)request, options.CancellationToken);
        return new(response!, Task.FromResult(new Metadata()), () => Status.DefaultSuccess, () => [], () => { });
    }

    /// <remarks>The stream has one message, the last, so the watcher sees no progress.</remarks>
    public override AsyncServerStreamingCall<TResponse> AsyncServerStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method,
        string? host,
        CallOptions options,
        TRequest request
    )
    {
        var reader = new LastMessage<TResponse>(
            SendAsync<TResponse>(method.Name, (IMessage)request, options.CancellationToken)
        );
        return new(reader, Task.FromResult(new Metadata()), () => Status.DefaultSuccess, () => [], () => { });
    }

    public override TResponse BlockingUnaryCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method,
        string? host,
        CallOptions options,
        TRequest request
    ) => throw new NotSupportedException();

    public override AsyncClientStreamingCall<TRequest, TResponse> AsyncClientStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method,
        string? host,
        CallOptions options
    ) => throw new NotSupportedException();

    public override AsyncDuplexStreamingCall<TRequest, TResponse> AsyncDuplexStreamingCall<TRequest, TResponse>(
        Method<TRequest, TResponse> method,
        string? host,
        CallOptions options
    ) => throw new NotSupportedException();

    private static bool IsLook(IMessage request) =>
        ((Agent.Protocol.Ballot)request).Request.Span.IndexOf("\"Look\""u8) >= 0;

    private static RpcException Unavailable(CallFailure failure)
    {
        var error = failure switch
        {
            CallFailure.Refused => SocketError.ConnectionRefused,
            CallFailure.Timeout => SocketError.TimedOut,
            _ => SocketError.ConnectionReset,
        };
        return new(new Status(StatusCode.Unavailable, $"{failure}", new SocketException((int)error)));
    }

    private async Task<TResponse> SendAsync<TResponse>(
        string method,
        IMessage request,
        CancellationToken cancellationToken
    )
    {
        var body = request.ToByteArray();
        var isChange =
            method is "Act" or "Lease" or "KeepTerm" or "Drill" or "RevokeLease"
            || (method == "Vote" && !IsLook(request));
        var call = new Call<RpcMessage>(world.Network, caller, agent)
        {
            IsRead = !isChange,
            MayBeDuplicated = isChange,
        };
        var sent = call.SendAsync(
            answer => agent.Serve(method, body, answer),
            Timeout.InfiniteTimeSpan,
            cancellationToken
        );
        await KeepAliveAsync(sent);
        var reply = sent.IsCompleted ? await sent : new(default, CallFailure.Timeout);
        if (reply.Value is not { Body: { } bytes })
        {
            throw reply.Failure is { } failure ? Unavailable(failure) : new RpcException(reply.Value!.Status);
        }

        var response = Activator.CreateInstance<TResponse>();
        ((IMessage)response!).MergeFrom(bytes);
        return response;
    }

    // The real channel gives up after 2 s without a connection, and after an unanswered ping of an open one.
    private async Task KeepAliveAsync(Task sent)
    {
        var isOpen = agent.Listening is { } known && caller.Connections.Contains(known);
        var peer = agent.Listening;
        var pause = TimeSpan.FromSeconds(isOpen ? 15 : 2);
        do
        {
            await Task.WhenAny(sent, world.Scheduler.DelayAsync(pause));
        } while (!sent.IsCompleted && peer is { IsRunning: true } && world.Network.Connects(caller.Host, agent.Host));
    }

    private sealed class LastMessage<T>(Task<T> message) : IAsyncStreamReader<T>
    {
        private bool _isRead;

        public T Current { get; private set; } = default!;

        public async Task<bool> MoveNext(CancellationToken cancellationToken)
        {
            Current = await message;
            var isNew = !_isRead;
            _isRead = true;
            return isNew;
        }
    }
}
