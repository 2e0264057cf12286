namespace Ham4Db.Functions.Changes;

/// <summary>What the logs prove about the transactions that only one server has.</summary>
public enum LogProof
{
    /// <summary>Nothing. A client may have seen them succeed.</summary>
    None,

    /// <summary>There are none, because the primary's log has all of its commits.</summary>
    NothingOwn,

    /// <summary>No client has seen them succeed, because the primary has inherited every acknowledged commit.</summary>
    NeverAcknowledged,
}
