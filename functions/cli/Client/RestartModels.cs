namespace Ham4Db.Cli.Client;

internal sealed record RestartStepModel(
    string Action,
    InstanceAddress Instance,
    bool Updates = false,
    bool Reboots = false
);

internal sealed record RestartModel(
    string Uid,
    string ClusterId,
    string State,
    IReadOnlyList<RestartStepModel> Steps,
    int Completed,
    string Message
);
