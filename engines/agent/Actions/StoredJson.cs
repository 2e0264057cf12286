using System.Text.Json.Serialization;
using Ham4Db.OpenGaussAgent.Drills;
using Ham4Db.OpenGaussAgent.Fencing;

namespace Ham4Db.OpenGaussAgent.Actions;

[JsonSourceGenerationOptions(RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(StoredDrill))]
[JsonSerializable(typeof(StoredLease))]
[JsonSerializable(typeof(StoredOperation))]
[JsonSerializable(typeof(StoredState))]
[JsonSerializable(typeof(StoredTerm))]
internal sealed partial class StoredJson : JsonSerializerContext;
