using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Records;
using Ham4Db.Storage;

namespace Ham4Db.Functions.Tests.Clusters;

public sealed class GlobalSwitchTests : IDisposable
{
    private readonly string _folder = Directory.CreateTempSubdirectory("ham4db-switch-").FullName;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public void Dispose() => Directory.Delete(_folder, recursive: true);

    // A row with an earlier time stands for a restored store.
    [Theory, InlineData(-1, true), InlineData(0, false), InlineData(1, false)]
    public async Task Only_a_later_decision_enables_recoveries_again(int minutesLater, bool staysDisabled)
    {
        await using var tables = new SqliteTableStore(Path.Combine(_folder, "fleet.db"));
        var running = new GlobalSwitchRepository(tables);
        var disabled = new GlobalSwitch(AreRecoveriesDisabled: true, "dba", DateTimeOffset.UnixEpoch);
        await running.SaveAsync(disabled, Token);

        var enabled = new GlobalSwitch(AreRecoveriesDisabled: false, "dba", disabled.At.AddMinutes(minutesLater));
        await new GlobalSwitchRepository(tables).SaveAsync(enabled, Token);

        Assert.Equal(staysDisabled, (await running.GetAsync(Token)).AreRecoveriesDisabled);
        Assert.Equal(staysDisabled, (await new GlobalSwitchRepository(tables).GetAsync(Token)).AreRecoveriesDisabled);
    }
}
