using System.Text.Json.Serialization;
using Ham4Db.Agent.Drills;
using Ham4Db.Agent.Elections;
using Ham4Db.Agent.Fencing;

namespace Ham4Db.Agent.Actions;

[JsonSourceGenerationOptions(RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(StoredDrill))]
[JsonSerializable(typeof(StoredLease))]
[JsonSerializable(typeof(StoredOperation))]
[JsonSerializable(typeof(StoredPause))]
[JsonSerializable(typeof(StoredState))]
[JsonSerializable(typeof(StoredTerm))]
[JsonSerializable(typeof(StoredVoter))]
internal sealed partial class StoredJson : JsonSerializerContext;
