namespace Ham4Db.Functions.Events;

/// <summary>When a delivery that failed is tried again. Pure but for chance.</summary>
internal static class WebhookSchedule
{
    /// <summary>The pause after a number of attempts: it doubles from 1 s up to an hour, and up to half of it is left to chance, so that receivers are not called by all at once.</summary>
    /// <param name="attempts">Attempts so far, at least 1.</param>
    /// <param name="chance">From 0 to 1.</param>
    public static TimeSpan After(int attempts, double chance) =>
        BackOff.After(attempts, TimeSpan.FromSeconds(1), TimeSpan.FromHours(1)) * (1 - (chance / 2));
}
