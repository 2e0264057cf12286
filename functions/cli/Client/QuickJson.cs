using System.Text.Json;
using System.Text.Json.Serialization;
using Ham4Db.Cli.Commands;

namespace Ham4Db.Cli.Client;

/// <summary>The responses that <see cref="QuickCommands"/> read.</summary>
[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web,
    UseStringEnumConverter = true,
    GenerationMode = JsonSourceGenerationMode.Metadata
)]
[JsonSerializable(typeof(CheckModel))]
[JsonSerializable(typeof(ClusterDetailModel))]
[JsonSerializable(typeof(PastTopologyModel))]
[JsonSerializable(typeof(RecoveryDetailModel))]
[JsonSerializable(typeof(List<AgentModel>))]
[JsonSerializable(typeof(List<AnalysisModel>))]
[JsonSerializable(typeof(List<ClusterModel>))]
[JsonSerializable(typeof(List<FailedSeedModel>))]
[JsonSerializable(typeof(List<IdPrefix.Row>))]
[JsonSerializable(typeof(List<InstanceModel>))]
[JsonSerializable(typeof(List<ListedInstanceModel>))]
[JsonSerializable(typeof(List<ManagerModel>))]
[JsonSerializable(typeof(List<RecoveryModel>))]
[JsonSerializable(typeof(List<RiskyInstanceModel>))]
internal sealed partial class QuickJson : JsonSerializerContext;
