namespace Ham4Db.Functions.Api;

/// <summary>A downtime that is asked for.</summary>
/// <param name="Owner">Who works on the instance; the caller where nobody is named.</param>
/// <param name="Reason">Why.</param>
/// <param name="Duration">How long: a number and one of s, m, h, d, w; 10m where nothing is said.</param>
internal sealed record DowntimeBody(string? Owner, string? Reason, string? Duration);

/// <summary>A downtime that runs.</summary>
/// <param name="Instance">The instance.</param>
/// <param name="Owner">Who asked for it.</param>
/// <param name="Reason">Why.</param>
/// <param name="BeginsAt">Start (UTC).</param>
/// <param name="EndsAt">End (UTC).</param>
/// <param name="RemainingSeconds">Until its end.</param>
internal sealed record DowntimeView(
    InstanceKey Instance,
    string Owner,
    string Reason,
    DateTimeOffset BeginsAt,
    DateTimeOffset EndsAt,
    long RemainingSeconds
)
{
    public static DowntimeView Of(InstanceKey key, Downtime downtime, DateTimeOffset now) =>
        new(
            key,
            downtime.Owner,
            downtime.Reason,
            downtime.BeginsAt,
            downtime.EndsAt,
            (long)Math.Ceiling((downtime.EndsAt - now).TotalSeconds)
        );
}

/// <summary>A maintenance that is asked for.</summary>
/// <param name="Owner">Who works on the instance; the caller where nobody is named.</param>
/// <param name="Reason">Why.</param>
internal sealed record MaintenanceBody(string? Owner, string? Reason);

/// <summary>How willing one is to see an instance promoted.</summary>
/// <param name="Rule">One of prefer, neutral, prefer_not, must_not.</param>
internal sealed record CandidateBody(string? Rule);

/// <summary>A promotion rule that somebody registered.</summary>
/// <param name="Instance">The instance, as engine and address.</param>
/// <param name="ClusterId">Its cluster.</param>
/// <param name="Rule">The rule.</param>
/// <param name="RegisteredAt">When it was registered last (UTC).</param>
/// <param name="ExpiresAt">When it ends unless it is registered again (UTC).</param>
internal sealed record CandidateView(
    InstanceKey Instance,
    string ClusterId,
    PromotionRule Rule,
    DateTimeOffset RegisteredAt,
    DateTimeOffset ExpiresAt
);
