using Ham4Db.Core.Health;
using Ham4Db.Core.Planning;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Events;

/// <summary>Which commands an event runs, in orchestrator's order.</summary>
internal static class HookCatalog
{
    /// <summary>A hook point that has no webhook.</summary>
    public const string RollingRestart = "rolling-restart";

    private const string PreFailover = nameof(Ham4DbOptions.PreFailoverProcesses);
    private const string PostPrimary = nameof(Ham4DbOptions.PostMasterFailoverProcesses);
    private const string PostFailover = nameof(Ham4DbOptions.PostFailoverProcesses);

    private static readonly Dictionary<string, string[]> Settings = new(StringComparer.Ordinal)
    {
        [HookPoint.Detection] = [nameof(Ham4DbOptions.OnFailureDetectionProcesses)],
        [HookPoint.PreFailover] = [PreFailover],
        [HookPoint.PreGracefulTakeover] = [nameof(Ham4DbOptions.PreGracefulTakeoverProcesses), PreFailover],
        [HookPoint.PostPrimaryFailover] = [PostPrimary, PostFailover],
        [HookPoint.PostIntermediateFailover] =
        [
            nameof(Ham4DbOptions.PostIntermediateMasterFailoverProcesses),
            PostFailover,
        ],
        [HookPoint.PostGracefulTakeover] =
        [
            PostPrimary,
            PostFailover,
            nameof(Ham4DbOptions.PostGracefulTakeoverProcesses),
        ],
        [HookPoint.PostUnsuccessfulFailover] = [nameof(Ham4DbOptions.PostUnsuccessfulFailoverProcesses)],
        [HookPoint.PostTakePrimary] = [nameof(Ham4DbOptions.PostTakeMasterProcesses)],
        [RollingRestart] = [nameof(Ham4DbOptions.RollingRestartProcesses)],
    };

    /// <summary>The commands of an event; none unless hooks are enabled.</summary>
    public static IReadOnlyList<HookCommand> Of(Ham4DbOptions options, string point) =>
        options.RunProcessHooks
            ? [.. Settings.GetValueOrDefault(point, []).SelectMany(setting => Read(options, setting))]
            : [];

    /// <summary>Hooks are written to fence the failed server, so a repair of a server that keeps its role runs none.</summary>
    public static bool AppliesTo(RecoveryKind kind) =>
        kind is RecoveryKind.DeadPrimary or RecoveryKind.PlannedTakeover || kind.ReplacesSource();

    public static bool StopsAtFailure(string point) => HookPoint.Asks(point) || point == HookPoint.Detection;

    /// <summary>The failed readiness check, if hooks are configured and would not run.</summary>
    public static IReadOnlyList<CheckLine> Check(Ham4DbOptions options)
    {
        if (options.HasDisabledHooks())
        {
            return [new(CheckTopic.Hooks, CheckStatus.Fail, RecoveryPolicy.DisabledHooks, "\"RunProcessHooks\": true")];
        }

        return options.RunProcessHooks && HookShell.FindMissingProgram(options) is { } program
            ?
            [
                new(
                    CheckTopic.Hooks,
                    CheckStatus.Fail,
                    $"Every hook would fail, because {program} is not installed on the manager's host."
                ),
            ]
            : [];
    }

    private static IEnumerable<HookCommand> Read(Ham4DbOptions options, string setting) =>
        ((IReadOnlyList<string>)OptionKey.Find(setting)!.Get(options))
            .Select((text, index) => new HookCommand(setting, index + 1, text.Trim()))
            .Where(command => command.Script.Length > 0);
}
