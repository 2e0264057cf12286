namespace Ham4Db.Functions.Api;

/// <summary>How many streams of events are open, in all and for each caller, so that none takes them all.</summary>
internal sealed class StreamLimit
{
    private const int Most = 500;
    private const int MostOfOne = 100;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, int> _callers = new(StringComparer.Ordinal);

    /// <summary>Streams that are open.</summary>
    public int Taken { get; private set; }

    /// <summary>Takes a seat, which <see cref="Leave"/> gives back.</summary>
    /// <param name="caller">Who asks; empty for who is not counted.</param>
    /// <returns>Why there is none; null where it was taken.</returns>
    public string? Take(string caller)
    {
        lock (_lock)
        {
            if (Taken >= Most)
            {
                return $"This process serves {Most} streams of events already.";
            }
            var own = _callers.GetValueOrDefault(caller);
            if (caller.Length > 0 && own >= MostOfOne)
            {
                return $"This process serves you {MostOfOne} streams of events already, which is the limit per caller.";
            }
            _callers[caller] = own + 1;
            Taken++;
            return null;
        }
    }

    /// <summary>Gives a seat back.</summary>
    public void Leave(string caller)
    {
        lock (_lock)
        {
            Taken--;
            if (--_callers[caller] == 0)
            {
                _callers.Remove(caller);
            }
        }
    }
}
