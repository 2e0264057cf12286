namespace Ham4Db.Functions.Api;

/// <summary>
/// Marks a view, which has exactly the released fields of a stored record, so that the record is free to change.
/// </summary>
/// <param name="name">Its name in the OpenAPI document, from which clients were generated.</param>
[AttributeUsage(AttributeTargets.Class)]
internal sealed class SchemaNameAttribute(string name) : Attribute
{
    public string Name => name;
}
