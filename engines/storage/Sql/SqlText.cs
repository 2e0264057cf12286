using System.Data.Common;
using System.Globalization;
using System.Text;

namespace Ham4Db.Storage;

/// <summary>One or more statements, with their values apart.</summary>
internal sealed class SqlText
{
    private readonly StringBuilder text = new();
    private readonly List<object> values = [];

    // Where statements end, but for the last: in the text and among the values.
    private readonly List<(int Text, int Values)> ends = [];

    public SqlText(string sql = "") => text.Append(sql);

    /// <summary>Adds SQL, never a value.</summary>
    public SqlText Add(string sql)
    {
        text.Append(sql);
        return this;
    }

    /// <summary>Adds a value.</summary>
    public SqlText Value(object value)
    {
        text.Append(CultureInfo.InvariantCulture, $"@p{values.Count}");
        values.Add(value);
        return this;
    }

    /// <summary>Adds items with something between them.</summary>
    public SqlText Join<T>(IEnumerable<T> items, string separator, Action<T> add)
    {
        var isFirst = true;
        foreach (var item in items)
        {
            if (!isFirst)
            {
                text.Append(separator);
            }
            isFirst = false;
            add(item);
        }

        return this;
    }

    /// <summary>Ends a statement, after which there is another.</summary>
    public SqlText Then(string sql = "")
    {
        ends.Add((text.Length, values.Count));
        text.Append("; ").Append(sql);
        return this;
    }

    /// <summary>The command that runs all statements in one packet.</summary>
    /// <param name="connection">Where.</param>
    /// <param name="before">SQL that goes before it.</param>
    public DbCommand On(DbConnection connection, string before = "") =>
        Command(connection, before + text, 0, values.Count);

    /// <summary>Runs all statements; each answer that has columns goes to the next reader.</summary>
    /// <param name="connection">Where.</param>
    /// <param name="isOneByOne">Each in a packet of its own.</param>
    /// <param name="readers">Take the answers.</param>
    public async Task RunAsync(DbConnection connection, bool isOneByOne, params Func<DbDataReader, Task>[] readers)
    {
        var taken = 0;
        foreach (var command in isOneByOne ? Each(connection) : [On(connection)])
        {
            await using var current = command;
            await using var reader = await command.ExecuteReaderAsync();
            do
            {
                if (reader.FieldCount > 0)
                {
                    await readers[taken++](reader);
                }
            } while (await reader.NextResultAsync());
        }
    }

    private IEnumerable<DbCommand> Each(DbConnection connection)
    {
        var (start, first) = (0, 0);
        foreach (var (end, last) in ends.Append((text.Length, values.Count)))
        {
            yield return Command(connection, text.ToString(start, end - start).TrimStart(';', ' '), first, last);
            (start, first) = (end, last);
        }
    }

    private DbCommand Command(DbConnection connection, string sql, int first, int last)
    {
        var command = connection.CreateCommand();
        command.CommandText = sql;
        for (var i = first; i < last; i++)
        {
            var parameter = command.CreateParameter();
            parameter.ParameterName = $"p{i}";
            parameter.Value = values[i];
            command.Parameters.Add(parameter);
        }

        return command;
    }
}
