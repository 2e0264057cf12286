namespace Ham4Db.Functions.Tests.Compatibility;

/// <summary>
/// What the first release (commit 6e4c94b) stored and offered, as these tests listed it when they ran on that commit: lines of <c>place: name name …</c>.
/// Names may be added to the product; none may go, so the lists are never made anew.
/// The list of records is that of commit 13bd719f, and gains a field when that is released on purpose.
/// </summary>
internal static class FirstRelease
{
    public static List<(string Place, string Name)> Read(string list) =>
        File.ReadLines(Path.Combine(AppContext.BaseDirectory, "Compatibility", list + ".txt"))
            .Select(line => line.Split(": "))
            .SelectMany(parts => parts[1].Split(' '), (parts, name) => (parts[0], name))
            .ToList();

    public static void AssertKept(string list, IEnumerable<(string Place, string Name)> today)
    {
        var then = Read(list);
        Assert.NotEmpty(then);
        var gone = then.Except(today).ToList();
        Assert.True(gone.Count == 0, $"Renamed or removed since the first release:\n{string.Join('\n', gone)}");
    }
}
