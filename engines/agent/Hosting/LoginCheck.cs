using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;

namespace Ham4Db.Agent.Hosting;

/// <summary>Logs in at the start, so that whoever installs the agent reads of a refusal before any manager asks.</summary>
internal sealed class LoginCheck(DatabaseOptions options, LocalSession session, IDatabase database) : BackgroundService
{
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (options.Engine == Protocol.Engine.Mysql)
        {
            // This records where the server keeps its logs.
            await database.DescribeAsync(members: false, stoppingToken);
            return;
        }
        try
        {
            await session.QueryAsync(Postmaster.Read(options.DataFolder), "SELECT 1", stoppingToken);
        }
        catch (TimeoutException)
        {
            // Each look tells that it hangs.
        }
    }
}
