namespace Ham4Db.Functions.Records;

/// <summary>The facts no longer allow the promotion, for example because the old primary has come back.</summary>
public sealed class PromotionUnsafeException(string message) : RecoveryStoppedException(message);
