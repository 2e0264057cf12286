using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.MySql;
using Ham4Db.Agent.Rebuilding;

namespace Ham4Db.Agent.Tests.Actions;

/// <summary>The host loses power while the old data is set aside, and systemd starts the server on what is left.</summary>
public sealed class DataSwapTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ham4db-swap-").FullName;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    [Theory]
    [InlineData(true, "copy")]
    [InlineData(false, "old")]
    public void The_swap_can_be_finished_or_undone_and_deletes_nothing(bool isFinished, string expected)
    {
        var data = Path.Combine(_folder, "data");
        var options = new AgentOptions
        {
            StateFolder = _folder,
            Database = new()
            {
                DataFolder = data,
                MySql = new() { WorkFolder = _folder },
            },
        };
        var swap = new DataSwap(options.Database, new(options), new RebuildJournal(options), "order");
        Write(swap.Copy, "copy");
        Write(swap.OldData, "old");
        Write(data, "created at boot");

        if (isFinished)
        {
            swap.Install();
        }
        else
        {
            swap.Undo();
        }

        Assert.Equal(expected, File.ReadAllText(Path.Combine(data, "ibdata1")));
        var all = Directory.GetFiles(_folder, "ibdata1", SearchOption.AllDirectories).Select(File.ReadAllText);
        Assert.Equal(["copy", "created at boot", "old"], all.Order(StringComparer.Ordinal));
    }

    private static void Write(string folder, string content) =>
        File.WriteAllText(Path.Combine(Directory.CreateDirectory(folder).FullName, "ibdata1"), content);
}
