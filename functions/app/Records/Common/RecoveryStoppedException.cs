namespace Ham4Db.Functions.Records;

/// <summary>A step has found, before its change, that the recovery or operation must not continue. Retrying cannot help.</summary>
public abstract class RecoveryStoppedException(string message) : Exception(message);
