namespace Ham4Db.Functions.Records;

/// <summary>Which of several managers works on a recovery or an operation, and what another one needs to go on with it.</summary>
/// <param name="Uid">The recovery or operation.</param>
/// <param name="Manager">The manager.</param>
public sealed record ManagerWork(string Uid, string Manager) : StoredRecord
{
    /// <summary>A recovery that outlives so many managers may be what ends them.</summary>
    public const int MostHandovers = 5;

    /// <summary>What the recovery was asked for with; null for an operation.</summary>
    public RecoveryRequest? Request { get; init; }

    /// <summary>How many managers have gone on with it after the first.</summary>
    public int Handovers { get; init; }

    /// <summary>Whether a manager may still decide about it. One that was restarted has another name, and goes on with what nobody has taken over.</summary>
    public bool IsOf(string manager) => Handovers == 0 || Manager == manager;
}
