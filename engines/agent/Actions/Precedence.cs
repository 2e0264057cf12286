using Ham4Db.Agent.Protocol;
using Action = Ham4Db.Agent.Protocol.Action;

namespace Ham4Db.Agent.Actions;

/// <summary>The requests that are too urgent to be refused because another action is running.</summary>
internal static class Precedence
{
    /// <summary>Whether the running action is canceled for the request.</summary>
    public static bool Cancels(ActRequest request, ActRequest running) =>
        ((request.Action, running.Action) is (Action.Discard, Action.Copy) && request.Order == running.Order)
        // The start of a suspended or recovering primary can last for minutes.
        || (
            request.Action == Action.Fence
            && running is { Action: Action.Start, Role: not (Role.Standby or Role.CascadeStandby) }
        )
        || (request.Action, running.Action)
            is
                (Action.Demote or Action.Hold or Action.Resume or Action.Fence, Action.Checkpoint)
                or
                (Action.Resume or Action.Fence, Action.Demote)
                or
                (Action.Fence, Action.Copy or Action.Export);

    /// <summary>Whether the request waits for the running action to end.</summary>
    public static bool Waits(ActRequest request, ActRequest running) =>
        Cancels(request, running)
        || (request.Action, running.Action)
            is
                (Action.Demote, Action.Demote)
                or
                (Action.Hold, Action.Hold or Action.Fence)
                or
                (
                    Action.Resume
                        or Action.Fence
                        or Action.Build
                        or Action.Export,
                    Action.Hold
                        or Action.Resume
                        or Action.Fence
                );
}
