using System.Collections.Concurrent;
using System.Text.Json;
using Google.Protobuf;
using Ham4Db.Agent.Protocol;
using Ham4Db.Agents;
using Ham4Db.Core.Ports;
using Ham4Db.Election;
using Ham4Db.Functions.Fleet;
using Member = Ham4Db.Election.Member;

namespace Ham4Db.Functions.Changes;

/// <summary>Carries the requests of elections to the agents.</summary>
public sealed class AgentVoters(AgentDirectory agents, AgentClient client, TimeProvider time)
{
    // A seal may have to stop a server and start it again.
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan LookPatience = TimeSpan.FromSeconds(1.5);

    // An agent kills a server that needs more than 3 s. The others can elect without it, so clients need not wait longer.
    private static readonly TimeSpan SealPatience = TimeSpan.FromSeconds(3.5);

    // openGauss needs twice as long, and a candidate cannot fetch the checkpoint of a primary that is still stopping.
    private static readonly TimeSpan OpenGaussSealPatience = TimeSpan.FromSeconds(6.5);
    private static readonly TimeSpan SilentPatience = TimeSpan.FromMilliseconds(20);

    private readonly ConcurrentDictionary<string, Task<Report?>> _looks = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, Task> _overdue = new(StringComparer.Ordinal);
    private readonly ConcurrentDictionary<string, string> _failures = new(StringComparer.Ordinal);

    /// <summary>The server that a member of the rules stands for.</summary>
    public static InstanceKey KeyOf(string member, DatabaseEngine engine) =>
        InstanceKey.TryParse(member, engine, 0, out var key) ? key : default;

    /// <summary>Why a member's agent has failed the latest request, although it has responded; null if it has not.</summary>
    public string? FindFailure(string member) => _failures.GetValueOrDefault(member);

    /// <summary>The agent of a member.</summary>
    /// <param name="member">The member.</param>
    /// <param name="engine">The cluster's engine.</param>
    /// <param name="link">The account with which members replicate; null leaves the one that the agent has.</param>
    public IVoter Of(Member member, DatabaseEngine engine, LinkAccount? link) =>
        new RemoteVoter(request =>
            request.Kind switch
            {
                VoteKind.Look => LookAsync(member.Name, () => SendAsync(member, engine, link, request)),
                VoteKind.Promise or VoteKind.Assign => AwaitAsync(
                    member.Name,
                    SendAsync(member, engine, link, request),
                    IsOverdue(member.Name) ? SilentPatience
                        : engine == DatabaseEngine.OpenGauss ? OpenGaussSealPatience
                        : SealPatience
                ),
                _ => SendAsync(member, engine, link, request),
            }
        );

    // A lost host must not hold up every pass. Its request continues, and the next pass waits again if it has succeeded.
    private Task<Report?> LookAsync(string member, Func<Task<Report?>> send)
    {
        var last = _looks.GetValueOrDefault(member);
        var isResponsive = last is null or { IsCompletedSuccessfully: true, Result: not null } && !IsOverdue(member);
        var look = last is { IsCompleted: false } ? last : _looks[member] = send();
        return AwaitAsync(member, look, isResponsive ? LookPatience : SilentPatience);
    }

    private bool IsOverdue(string member) => _overdue.GetValueOrDefault(member) is { IsCompleted: false };

    private async Task<Report?> AwaitAsync(string member, Task<Report?> request, TimeSpan patience)
    {
        try
        {
            return await request.WaitAsync(patience, time);
        }
        catch (TimeoutException)
        {
            _overdue[member] = request;
            return null;
        }
    }

    private async Task<Report?> SendAsync(Member member, DatabaseEngine engine, LinkAccount? link, VoteRequest request)
    {
        if (agents.Find(KeyOf(member.Name, engine)) is not { } agent)
        {
            return null;
        }

        var json = JsonSerializer.SerializeToUtf8Bytes(request, ElectionJson.Default.VoteRequest);
        var ballot = new Ballot
        {
            Member = member.Name,
            Request = ByteString.CopyFrom(json),
            Link = link,
        };
        try
        {
            var answer = await client.VoteAsync(agent, ballot, Timeout, CancellationToken.None);
            _failures.TryRemove(member.Name, out _);
            var report = answer.Report.IsEmpty
                ? null
                : JsonSerializer.Deserialize(answer.Report.Span, ElectionJson.Default.Report);
            return report?.Name == member.Name ? report : null;
        }
        catch (Exception exception)
            when (exception is InstanceUnreachableException or InstanceOperationException or JsonException)
        {
            _failures[member.Name] = AgentFailures.Clean(exception.Message);
            return null;
        }
    }
}
