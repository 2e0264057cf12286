namespace Ham4Db.Functions.Api;

/// <summary>A tag that is put on an instance.</summary>
/// <param name="Name">Name.</param>
/// <param name="Value">Value; none where nothing is said.</param>
internal sealed record TagBody(string? Name, string? Value);

/// <summary>A tag of an instance.</summary>
/// <param name="Name">Name.</param>
/// <param name="Value">Value; may be empty.</param>
internal sealed record TagView(string Name, string Value)
{
    public static TagView Of(InstanceTag tag) => new(tag.Name, tag.Value);
}

/// <summary>An instance and its tags.</summary>
/// <param name="Instance">The instance.</param>
/// <param name="Tags">Its tags, by name; at least one.</param>
internal sealed record TaggedView(InstanceKey Instance, IReadOnlyList<TagView> Tags)
{
    public static TaggedView Of(KeyValuePair<InstanceKey, List<InstanceTag>> tagged) =>
        new(tagged.Key, [.. tagged.Value.Select(TagView.Of)]);
}
