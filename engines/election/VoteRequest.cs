using System.Text.Json;
using System.Text.Json.Serialization;

namespace Ham4Db.Election;

/// <summary>The methods of <see cref="IVoter"/>.</summary>
public enum VoteKind
{
#pragma warning disable CS1591 // IVoter describes each.
    Look,
    Promise,
    Assign,
    Lead,
    Pause,
    Enroll,
    Withdraw,
#pragma warning restore CS1591
}

/// <summary>A call of <see cref="IVoter"/> as a message. Each kind uses only its own method's arguments.</summary>
/// <param name="Kind">The method.</param>
/// <param name="Term">The term, the settled term of an assignment, or the charter of a withdrawal.</param>
public sealed record VoteRequest(VoteKind Kind, long Term = 0)
{
#pragma warning disable CS1591 // IVoter describes each.
    public Ticket Ticket { get; init; }

    public bool KeepsLeading { get; init; }

    public TimeSpan Budget { get; init; }

    public TermRecord? Record { get; init; }

    public IReadOnlyList<TermRecord>? Earlier { get; init; }
#pragma warning restore CS1591

    /// <summary>Makes the call.</summary>
    /// <exception cref="JsonException">The request is incomplete.</exception>
    public Task<Report?> SendToAsync(IVoter voter) =>
        (Kind, Record) switch
        {
            (VoteKind.Look, _) => voter.LookAsync(),
            (VoteKind.Promise, _) => voter.PromiseAsync(Term, KeepsLeading, Ticket),
            (VoteKind.Assign, { } record) => voter.AssignAsync(record, Earlier ?? [], Term),
            (VoteKind.Lead, _) => voter.LeadAsync(Term),
            (VoteKind.Pause, _) => voter.PauseAsync(Term, Budget, Ticket),
            (VoteKind.Enroll, { } record) => voter.EnrollAsync(record, Ticket),
            (VoteKind.Withdraw, _) => voter.WithdrawAsync(Term),
            _ => throw new JsonException($"The request {Kind} is unknown, or lacks its record."),
        };
}

/// <summary>An agent in another process.</summary>
/// <param name="sendAsync">Delivers a request. It returns null after a refusal or any failure.</param>
public sealed class RemoteVoter(Func<VoteRequest, Task<Report?>> sendAsync) : IVoter
{
    /// <inheritdoc/>
    public Task<Report?> LookAsync() => sendAsync(new(VoteKind.Look));

    /// <inheritdoc/>
    public Task<Report?> PromiseAsync(long term, bool keepsLeading, Ticket ticket) =>
        sendAsync(new(VoteKind.Promise, term) { KeepsLeading = keepsLeading, Ticket = ticket });

    /// <inheritdoc/>
    public Task<Report?> AssignAsync(TermRecord record, IReadOnlyList<TermRecord> earlier, long settled) =>
        sendAsync(new(VoteKind.Assign, settled) { Record = record, Earlier = earlier });

    /// <inheritdoc/>
    public Task<Report?> LeadAsync(long term) => sendAsync(new(VoteKind.Lead, term));

    /// <inheritdoc/>
    public Task<Report?> PauseAsync(long term, TimeSpan budget, Ticket ticket) =>
        sendAsync(new(VoteKind.Pause, term) { Budget = budget, Ticket = ticket });

    /// <inheritdoc/>
    public Task<Report?> EnrollAsync(TermRecord record, Ticket ticket) =>
        sendAsync(new(VoteKind.Enroll) { Record = record, Ticket = ticket });

    /// <inheritdoc/>
    public Task<Report?> WithdrawAsync(long charter) => sendAsync(new(VoteKind.Withdraw, charter));
}

/// <summary>The format of the messages.</summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase,
    UseStringEnumConverter = true,
    RespectNullableAnnotations = true
)]
[JsonSerializable(typeof(VoteRequest))]
[JsonSerializable(typeof(Report))]
[JsonSerializable(typeof(TermRecord))]
public sealed partial class ElectionJson : JsonSerializerContext;
