using System.Text.Json.Serialization;
using Ham4Db.OpenGaussAgent.Instances;

namespace Ham4Db.OpenGaussAgent.Registration;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(FollowedSource))]
[JsonSerializable(typeof(RegistrationAnswer))]
[JsonSerializable(typeof(RegistrationBody))]
internal sealed partial class RegistrationJson : JsonSerializerContext;
