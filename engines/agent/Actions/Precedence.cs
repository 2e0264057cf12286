using Action = Ham4Db.OpenGaussAgent.Protocol.Action;

namespace Ham4Db.OpenGaussAgent.Actions;

/// <summary>The requests that are too urgent to be refused because another action is running.</summary>
internal static class Precedence
{
    /// <summary>Whether the running action is canceled for the request.</summary>
    public static bool Cancels(Action request, Action running) =>
        (request, running)
            is
                (Action.Demote or Action.Hold or Action.Resume or Action.Fence, Action.Checkpoint)
                or
                (Action.Resume or Action.Fence, Action.Demote);

    /// <summary>Whether the request waits for the running action to end.</summary>
    public static bool Waits(Action request, Action running) =>
        Cancels(request, running)
        || (request, running)
            is
                (Action.Demote, Action.Demote)
                or
                (Action.Hold, Action.Hold or Action.Fence)
                or
                (Action.Resume or Action.Fence or Action.Build, Action.Hold or Action.Resume or Action.Fence);
}
