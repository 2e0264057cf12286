using System.Collections;
using System.Text.Json.Serialization;

namespace Ham4Db.Functions.Hosting;

/// <summary>Makes values of records in which no part is missing, so that a serializer meets every type in them.</summary>
internal static class Samples
{
    /// <summary>One of a type.</summary>
    public static object? Of(Type type)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (type == typeof(string))
        {
            return "";
        }
        if (type == typeof(InstanceKey))
        {
            return new InstanceKey(DatabaseEngine.MySql, "sample", 1);
        }
        if (
            type.GenericTypeArguments is [var item]
            && typeof(List<>).MakeGenericType(item) is var list
            && list.IsAssignableTo(type)
        )
        {
            var items = (IList)Activator.CreateInstance(list)!;
            items.Add(Of(item));
            return items;
        }

        if (
            type.IsEnum
            || type.Namespace?.StartsWith(nameof(Ham4Db), StringComparison.Ordinal) != true
            || type.GetConstructors() is not [var constructor, ..]
        )
        {
            return type.IsValueType ? Activator.CreateInstance(type) : null;
        }
        var sample = constructor.Invoke([
            .. constructor.GetParameters().Select(parameter => Of(parameter.ParameterType)),
        ]);
        foreach (
            var property in type.GetProperties()
                .Where(p => p.CanWrite && !p.IsDefined(typeof(JsonIgnoreAttribute), inherit: false))
        )
        {
            if (Of(property.PropertyType) is { } value)
            {
                property.SetValue(sample, value);
            }
        }
        return sample;
    }
}
