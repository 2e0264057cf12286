namespace Ham4Db.Functions.Configuration;

/// <summary>What the value of a key may be, where its type alone does not say it.</summary>
[AttributeUsage(AttributeTargets.Property)]
internal sealed class OptionRuleAttribute : Attribute
{
    /// <summary>Smallest number.</summary>
    public int Min { get; init; }

    /// <summary>Largest number.</summary>
    public int Max { get; init; } = int.MaxValue;

    /// <summary>The only texts that are allowed; empty for any.</summary>
    public string[] Allowed { get; init; } = [];

    /// <summary>Other words for allowed texts, each as <c>word=text</c>.</summary>
    public string[] Synonyms { get; init; } = [];

    /// <summary>Another name by which older files give the key.</summary>
    public string? Alias { get; init; }

    /// <summary>The value is never printed.</summary>
    public bool Secret { get; init; }

    /// <summary>The text, each item of the list or each key of the map is a regular expression.</summary>
    public bool Pattern { get; init; }

    /// <summary>It says where the tables are; what is wrong with it is an error only where they are to be there.</summary>
    public bool Backend { get; init; }

    /// <summary>The text is a path of a file that must be readable.</summary>
    public bool File { get; init; }

    /// <summary>The values of the map may be written as JSON numbers.</summary>
    public bool Numbers { get; init; }

    /// <summary>The key decides which commands run. A caller of the API cannot set it, and a list is taken verbatim.</summary>
    public bool Command { get; init; }
}
