using Ham4Db.Agent.Hosting;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Actions;

/// <summary>Takes an action's progress to its operation.</summary>
internal sealed class OperationProgress(OperationDesk desk, string id, ILogger logger) : IActionProgress
{
    public void Say(string message, int? percent = null) => desk.Say(id, message, percent);

    public void Warn(string message)
    {
        Log.ActionWarning(logger, id, message);
        desk.Warn(id, message);
    }

    public void Works(int pid) => desk.Works(id, pid);

    public void FolderIsHalfBuilt() => desk.SetHalfBuilt(id);

    public void FolderIsWhole() => desk.SetHalfBuilt(null);

    public void WalEndsAt(WalEnd end) => desk.SetWalEnd(id, end);
}
