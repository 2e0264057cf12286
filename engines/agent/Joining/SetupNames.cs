using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Joining;

/// <summary>Checks the names and passwords of a request, which become parts of statements and files.</summary>
internal static class SetupNames
{
    /// <exception cref="ActionFailedException">One of them would need quoting.</exception>
    public static void Check(SetupRequest request)
    {
        Login?[] needed = request.Step switch
        {
            SetupStep.SetupRestoreAccounts or SetupStep.SetupTakeOver when request.Owner is not null =>
            [
                request.Manager,
                request.Agent,
                request.Replica,
                request.Owner,
                new() { User = request.Database, Password = "-" },
            ],
            SetupStep.SetupAddAccounts
            or SetupStep.SetupDropAccounts
            or SetupStep.SetupAwaitCopy
            or SetupStep.SetupKeepData
            or SetupStep.SetupStandDown
            or SetupStep.SetupTakeOver
            or SetupStep.SetupRestoreAccounts => [request.Manager, request.Agent, request.Replica],
            SetupStep.SetupAdmitVoter => [request.Agent],
            SetupStep.SetupAddDatabase => [request.Owner, new() { User = request.Database, Password = "-" }],
            SetupStep.SetupUpdateHost => [new() { User = request.UpdateId, Password = "-" }],
            SetupStep.SetupDropSlot
                when !request.Slot.All(letter => char.IsAsciiLetterOrDigit(letter) || letter == '_') => [null],
            _ => [],
        };
        if (!Array.TrueForAll(needed, login => IsPlain(login?.User) && IsPlain(login?.Password)))
        {
            throw new ActionFailedException("Names and passwords must have 1 to 32 letters, digits, '-' and '_'.");
        }
    }

    private static bool IsPlain(string? text) =>
        text is { Length: > 0 and <= 32 }
        && text.All(letter => char.IsAsciiLetterOrDigit(letter) || letter is '-' or '_');
}
