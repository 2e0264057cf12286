namespace Ham4Db.Engines.PostgreSql.Tests.Support;

/// <summary>The manager's account as the documentation makes it, word for word but its name: what it says must suffice.</summary>
public static class DocumentedRights
{
    public const string User = "manager";
    public const string Password = "secret";

    public static string Statements { get; } = Read();

    private static string Read()
    {
        var folder = new DirectoryInfo(AppContext.BaseDirectory);
        while (folder is not null && !File.Exists(Path.Combine(folder.FullName, "Ham4Db.Functions.sln")))
        {
            folder = folder.Parent;
        }
        var lines = File.ReadAllLines(Path.Combine(folder!.FullName, "docs", "postgresql.md"));
        var statements = lines
            .SkipWhile(l => !l.Contains("CREATE ROLE", StringComparison.Ordinal))
            .TakeWhile(l => l.StartsWith("    ", StringComparison.Ordinal));
        return string.Join('\n', statements)
            .Replace(@"\password ham4db", $"ALTER ROLE ham4db PASSWORD '{Password}';", StringComparison.Ordinal)
            .Replace("ham4db", User, StringComparison.Ordinal);
    }
}
