namespace Ham4Db.Election;

/// <summary>
/// The requests to an agent. Each may arrive late, twice or never. Each returns null if the agent has refused it or
/// has not responded, and the caller must then assume that it may have happened.
/// </summary>
public interface IVoter
{
    /// <summary>Reports the member's state.</summary>
    Task<Report?> LookAsync();

    /// <summary>Promises a term that is higher than any before, and seals the server. Only one caller gets a term's promise.</summary>
    /// <param name="term">The new term.</param>
    /// <param name="keepsLeading">Whether a primary continues instead, for a renewal.</param>
    /// <param name="ticket">From a recent report.</param>
    Task<Report?> PromiseAsync(long term, bool keepsLeading, Ticket ticket);

    /// <summary>Stores a record, unless a higher term was promised. The agent then works toward it without a manager.</summary>
    /// <param name="record">The record to work toward.</param>
    /// <param name="earlier">The records before it, from <paramref name="settled"/> on.</param>
    /// <param name="settled">The latest term that is known to have opened.</param>
    Task<Report?> AssignAsync(TermRecord record, IReadOnlyList<TermRecord> earlier, long settled);

    /// <summary>Makes the record's primary lead, once it has the record's base.</summary>
    Task<Report?> LeadAsync(long term);

    /// <summary>Stops the primary's writes for a switchover. They return after the budget, unless a promise ends the term.</summary>
    Task<Report?> PauseAsync(long term, TimeSpan budget, Ticket ticket);

    /// <summary>
    /// Makes the agent vote under the record's charter. Its server keeps the role that a first record gives it, and is
    /// sealed otherwise.
    /// </summary>
    Task<Report?> EnrollAsync(TermRecord record, Ticket ticket);

    /// <summary>Ends a charter. The server keeps its role, and the agent leaves it to managers and operators.</summary>
    Task<Report?> WithdrawAsync(long charter);
}
