namespace Ham4Db.Core.Ports;

/// <summary>What an agent does to a primary to rehearse its failure.</summary>
public enum DrillFault
{
    /// <summary>The server is killed, as in a crash.</summary>
    Kill,

    /// <summary>The server is suspended, so that it responds to no client, replica or manager, as behind a partition.</summary>
    Isolate,
}
