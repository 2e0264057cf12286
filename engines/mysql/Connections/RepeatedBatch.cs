namespace Ham4Db.Engines.MySql.Connections;

/// <summary>Statements that are sent again and again and always have the same columns, so that their names are read once: the driver makes five texts for each.</summary>
/// <param name="statements">Each has one result.</param>
internal sealed class RepeatedBatch(params IReadOnlyList<string> statements)
{
    /// <summary>The statements.</summary>
    public IReadOnlyList<string> Statements => statements;

    /// <summary>All as one text.</summary>
    public string Sql { get; } = string.Join("; ", statements);

    /// <summary>The columns of each result by name; null until it was read.</summary>
    public Dictionary<string, int>?[] Columns { get; } = new Dictionary<string, int>?[statements.Count];
}
