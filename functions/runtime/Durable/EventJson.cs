using System.Runtime.CompilerServices;
using DurableTask.Core.History;
using Newtonsoft.Json;
using Newtonsoft.Json.Linq;

namespace Ham4Db.Runtime.Durable;

/// <summary>Events of DurableTask.Core as JSON. They have private constructors and setters, which Newtonsoft.Json (that Core needs anyway) can use.</summary>
internal static class EventJson
{
    static readonly Dictionary<int, Type> Types = HistoryEvent
        .KnownTypes()
        .ToDictionary(t => (int)((HistoryEvent)RuntimeHelpers.GetUninitializedObject(t)).EventType);

    static readonly JsonSerializer Serializer = JsonSerializer.Create(
        new()
        {
            NullValueHandling = NullValueHandling.Ignore,
            ConstructorHandling = ConstructorHandling.AllowNonPublicDefaultConstructor,
            DateParseHandling = DateParseHandling.None, // or an input that looks like a time is changed
            Converters = { new Polymorphic() },
        }
    );

    public static string Write(object value)
    {
        using var text = new StringWriter();
        Serializer.Serialize(text, value);
        return text.ToString();
    }

    public static T Read<T>(string json) => Serializer.Deserialize<T>(new JsonTextReader(new StringReader(json)))!;

    sealed class Polymorphic : JsonConverter
    {
        public override bool CanWrite => false;

        public override bool CanConvert(Type type) => type == typeof(HistoryEvent);

        public override object ReadJson(JsonReader reader, Type type, object? existing, JsonSerializer serializer)
        {
            var json = JObject.Load(reader);
            return json.ToObject(Types[(int)json["EventType"]!], serializer)!;
        }

        public override void WriteJson(JsonWriter writer, object? value, JsonSerializer serializer) =>
            throw new NotSupportedException();
    }
}
