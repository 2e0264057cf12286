using System.Text.Json.Serialization;

namespace Ham4Db.Cli.Client;

[JsonSerializable(typeof(ClientSettings))]
internal sealed partial class ClientSettingsJson : JsonSerializerContext;
