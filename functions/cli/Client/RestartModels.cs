namespace Ham4Db.Cli.Client;

internal sealed record RestartStepModel(string Action, InstanceAddress Instance);

internal sealed record RestartModel(
    string Uid,
    string ClusterId,
    string State,
    IReadOnlyList<RestartStepModel> Steps,
    int Completed,
    string Message
);
