namespace Ham4Db.Functions.Api;

/// <summary>A rolling restart and its progress.</summary>
/// <param name="Uid">Its id.</param>
/// <param name="ClusterId">The cluster.</param>
/// <param name="State">Its state.</param>
/// <param name="Steps">All steps in order.</param>
/// <param name="Completed">The number of completed steps.</param>
/// <param name="Message">What it waits for, or why it failed.</param>
/// <param name="IsCancelRequested">It ends before the next server.</param>
internal sealed record RollingRestartView(
    string Uid,
    string ClusterId,
    RestartState State,
    IReadOnlyList<RestartStep> Steps,
    int Completed,
    string Message,
    bool IsCancelRequested
)
{
    public static RollingRestartView Of(RollingRestart restart) =>
        new(
            restart.Uid,
            restart.ClusterId,
            restart.State,
            restart.Steps,
            restart.Completed,
            restart.Message,
            restart.IsCancelRequested
        );
}
