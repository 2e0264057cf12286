using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Joining;

/// <summary>Enables GTIDs on a running MySQL server, one stage at a time.</summary>
internal sealed class MySqlGtids(MySqlHost host, IReadOnlyDictionary<string, string> running)
{
    private const int WaitSeconds = 10;

    public GtidStage Stage =>
        running.GetValueOrDefault("gtid_mode", "ON") switch
        {
            "ON" => GtidStage.On,
            "ON_PERMISSIVE" => GtidStage.OnPermissive,
            "OFF_PERMISSIVE" when IsConsistent => GtidStage.OffPermissive,
            _ => IsConsistent ? GtidStage.Consistent : GtidStage.Off,
        };

    private bool IsConsistent => running.GetValueOrDefault("enforce_gtid_consistency") == "ON";

    /// <summary>SHOW GLOBAL VARIABLES would cut a long set.</summary>
    public async Task<string> ReadLoggedAsync()
    {
        var variable = MySqlSettings.IsOfMariaDb(running) ? "gtid_binlog_state" : "gtid_executed";
        return await host.QueryAsync($"SELECT @@GLOBAL.{variable}") is [[var gtids]] ? gtids : "";
    }

    /// <summary>Takes the stage unless the server has reached it. A restart keeps it.</summary>
    /// <exception cref="ActionFailedException">The server is not ready for it yet.</exception>
    public async Task<SetupAnswer> AdvanceAsync(SetupRequest request)
    {
        if (request.GtidStage > Stage)
        {
            await host.QueryAsync($"SET PERSIST {await PrepareAsync(request)}");
        }

        if (request.GtidStage == GtidStage.OnPermissive && request.Confirmed)
        {
            await MarkEndOfAnonymousAsync();
        }

        return new() { GtidStage = request.GtidStage, LoggedGtids = await ReadLoggedAsync() };
    }

    private async Task<string> PrepareAsync(SetupRequest request)
    {
        if (request.GtidStage == GtidStage.On)
        {
            await AwaitAsync(request.AwaitedGtids);
        }

        return request.GtidStage switch
        {
            GtidStage.Consistent => "enforce_gtid_consistency = ON",
            GtidStage.OffPermissive => "gtid_mode = OFF_PERMISSIVE",
            GtidStage.OnPermissive => "gtid_mode = ON_PERMISSIVE",
            GtidStage.On => "gtid_mode = ON",
            _ => throw new ActionFailedException("The request names no stage."),
        };
    }

    // A replica that has this statement has every transaction without a GTID, which gtid_mode=ON would refuse.
    private async Task MarkEndOfAnonymousAsync()
    {
        if (await host.QueryAsync("SHOW GLOBAL STATUS LIKE 'Ongoing_anonymous_transaction_count'") is not [[_, "0"]])
        {
            throw new ActionFailedException("Transactions that began without GTIDs are still open.");
        }

        if (running["read_only"] != "OFF")
        {
            throw new ActionFailedException("The server is no longer the writable primary.");
        }

        await host.QueryAsync("FLUSH ENGINE LOGS");
    }

    private async Task AwaitAsync(string gtids)
    {
        if (gtids.Length == 0 || !gtids.All(letter => char.IsAsciiLetterOrDigit(letter) || ":-,_\n".Contains(letter)))
        {
            throw new ActionFailedException("The request has no set of GTIDs.");
        }

        if (await host.QueryAsync($"SELECT WAIT_FOR_EXECUTED_GTID_SET('{gtids}', {WaitSeconds})") is not [["0"]])
        {
            throw new ActionFailedException("The server is still applying transactions without GTIDs.");
        }
    }
}
