namespace Ham4Db.Functions.Work;

/// <summary>The input of the orchestration that drives a job.</summary>
/// <param name="Uid">The job.</param>
/// <param name="Runner">The orchestration. It ends when the job names another.</param>
public sealed record JobTicket(string Uid, string Runner);
