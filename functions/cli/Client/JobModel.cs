namespace Ham4Db.Cli.Client;

internal sealed record JobModel(
    string Uid,
    string ClusterId,
    string Kind,
    DateTimeOffset At,
    string State,
    string Message
);
