using Ham4Db.Core.Planning;
using Ham4Db.Engines.MySql;
using Ham4Db.Engines.PostgreSql;
using Ham4Db.Functions.Api;
using Ham4Db.Functions.Changes;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Decisions;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Work;
using Microsoft.DurableTask.Converters;
using Microsoft.Extensions.Hosting;

namespace Ham4Db.Functions.Hosting;

/// <summary>
/// A failover runs code that has never run in this process, and would spend most of its time on loading and compiling it.
/// Even packages, which are compiled ahead, lack what JSON needs. That is done here, once, soon after the start. It calls no server.
/// </summary>
public sealed partial class RecoveryWarmup(Ham4DbOptions options, TimeProvider time, ILogger<RecoveryWarmup> logger)
    : BackgroundService
{
    // Discovery, and a recovery that was interrupted, come first.
    private static readonly TimeSpan Delay = TimeSpan.FromSeconds(2);

    private static readonly Type[] OfAssemblies =
    [
        typeof(RecoverCluster),
        typeof(RecoveryPlanner),
        typeof(MySqlEngine),
        typeof(PostgreSqlEngine),
    ];
    private static readonly string[] Namespaces =
    [
        "Changes",
        "Monitoring",
        "Publishing",
        "Decisions",
        "Fleet",
        "Planning",
        "Engines",
    ];
    private static readonly Type[] Callers =
    [
        typeof(RecoveryCalls),
        typeof(CallTargets),
        typeof(Recoveries),
        typeof(RecoveryHistory),
        typeof(Naming),
        typeof(Audit),
        typeof(RecoveryMapper),
        typeof(AnalysisMapper),
    ];

    private static readonly Type[] Messages =
    [
        typeof(RecoveryStepInput),
        typeof(PreparedRecovery),
        typeof(BeginPromotion),
        typeof(PromotionResult),
        typeof(RecoveryOutcome),
        typeof(RejoinReport),
        typeof(List<Detection>),
    ];

    private static readonly Type[] Rows =
    [
        typeof(ClusterState),
        typeof(ClusterRecord),
        typeof(ClusterRoute),
        typeof(ClusterMember),
        typeof(RecoveryStepRecord),
    ];

    // What is compiled is so for every host of this process.
    private static bool _isDone;

    /// <summary>Does it now.</summary>
    public static void Run(CancellationToken cancellationToken)
    {
        foreach (var type in Messages)
        {
            JsonDataConverter.Default.Deserialize(JsonDataConverter.Default.Serialize(Samples.Of(type)), type);
        }
        foreach (var type in Rows)
        {
            System.Text.Json.JsonSerializer.Deserialize(FleetJson.Write(Samples.Of(type)), type, FleetJson.Options);
        }
        System.Text.Json.JsonSerializer.Serialize(Samples.Of(typeof(LegacyRecovery)), LegacyJson.Options);
        foreach (var type in OfAssemblies.SelectMany(one => one.Assembly.GetTypes()).Where(IsNeeded))
        {
            cancellationToken.ThrowIfCancellationRequested();
            Precompiler.Compile(type);
        }
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (!options.PrecompileRecoveries)
        {
            return;
        }
        try
        {
            await Task.Delay(Delay, time, stoppingToken);
            if (Interlocked.Exchange(ref _isDone, true))
            {
                return;
            }
            await Task.Factory.StartNew(
                () => Run(stoppingToken),
                stoppingToken,
                TaskCreationOptions.LongRunning,
                TaskScheduler.Default
            );
        }
        catch (Exception exception) when (exception is not OperationCanceledException)
        {
            Failed(logger, exception);
        }
    }

    private static bool IsNeeded(Type type) =>
        type.Namespace?.Split('.').Any(Namespaces.Contains) == true || Callers.Contains(type.DeclaringType ?? type);

    [LoggerMessage(
        1013,
        LogLevel.Warning,
        "Recovery code could not be compiled in advance; the first failover takes some tenths of a second longer"
    )]
    private static partial void Failed(ILogger logger, Exception exception);
}
