using System.Text.Json.Serialization;
using Ham4Db.Agent.Instances;

namespace Ham4Db.Agent.Registration;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(FollowedSource))]
[JsonSerializable(typeof(RegistrationAnswer))]
[JsonSerializable(typeof(RegistrationBody))]
internal sealed partial class RegistrationJson : JsonSerializerContext;
