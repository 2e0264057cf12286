using Ham4Db.Functions.Recovery.Triggers;

namespace Ham4Db.Cli.Client;

/// <summary>What keeps a recovery from starting automatically.</summary>
internal sealed record HoldModel(HoldCause Cause, DateTimeOffset? Until, string RecoveryUid, string Advice);
