using Ham4Db.Agent.Hosting;

namespace Ham4Db.Agent.Elections;

/// <summary>
/// Tests a replication account from the managers before it replaces the voter's own. Their store may be a restored one,
/// and an outdated account would cut every replica off in the next term.
/// </summary>
internal sealed class LinkAdoption(VoterFile file, IElectedServer server, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan LongestWait = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(5);

    private readonly Lock _lock = new();
    private Task _trial = Task.CompletedTask;
    private (StoredLink Link, long At)? _refused;

    /// <summary>Waits briefly for the test, so that the term that this ballot leads to uses the account.</summary>
    public async Task OfferAsync(StoredLink link)
    {
        if (file.Stored!.Link?.IsSameAs(link) == true)
        {
            return;
        }

        try
        {
            await BeginTrial(link).WaitAsync(LongestWait, time);
        }
        catch (TimeoutException)
        {
            // The test goes on. A primary that does not respond must not delay the election of its successor.
        }
    }

    private Task BeginTrial(StoredLink link)
    {
        lock (_lock)
        {
            var wasJustRefused = WasRefused(link) && time.GetElapsedTime(_refused!.Value.At) < RetryInterval;
            if (wasJustRefused)
            {
                return Task.CompletedTask;
            }

            _trial = _trial.IsCompleted ? TryAsync(link) : _trial;
            return _trial;
        }
    }

    private bool WasRefused(StoredLink link) => _refused?.Link.IsSameAs(link) == true;

    private async Task TryAsync(StoredLink link)
    {
        var isInUse = file.Stored is { Link: not null, State.IsEnrolled: true };
        if (!isInUse || await server.AcceptsAsync(link, file.Stored!.State))
        {
            file.Change(stored =>
                stored! with
                {
                    Link = link,
                    OutdatedTerm = stored.Link is null ? null : stored.State.Acted,
                }
            );
            return;
        }

        lock (_lock)
        {
            if (!WasRefused(link))
            {
                Log.LinkRefused(logger, link.User);
            }

            _refused = (link, time.GetTimestamp());
        }
    }
}
