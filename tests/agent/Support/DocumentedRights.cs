namespace Ham4Db.Agent.Tests.Support;

/// <summary>The account of the agent as the documentation makes it, word for word but its name: what it says must suffice.</summary>
internal static class DocumentedRights
{
    public const string User = "manager";
    public const string Password = "secret";

    public static string Statements { get; } =
        string.Join('\n', Read("postgresql.md").Concat(Read("agent.md")))
            .Replace(@"\password ham4db", $"ALTER ROLE ham4db PASSWORD '{Password}';", StringComparison.Ordinal)
            .Replace("ham4db", User, StringComparison.Ordinal);

    private static IEnumerable<string> Read(string page)
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (folder is not null && !File.Exists(Path.Combine(folder.FullName, "Ham4Db.Functions.sln")))
        {
            folder = folder.Parent;
        }
        var lines = File.ReadAllLines(Path.Combine(folder!.FullName, "docs", page));
        return lines
            .SkipWhile(line =>
                !line.StartsWith("    CREATE ROLE", StringComparison.Ordinal)
                && !line.StartsWith("    GRANT", StringComparison.Ordinal)
            )
            .TakeWhile(line => line.StartsWith("    ", StringComparison.Ordinal));
    }
}
