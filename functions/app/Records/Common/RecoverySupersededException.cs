namespace Ham4Db.Functions.Records;

/// <summary>A newer recovery, another manager or an operator is in charge of the cluster or the server.</summary>
public sealed class RecoverySupersededException(string message) : RecoveryStoppedException(message);
