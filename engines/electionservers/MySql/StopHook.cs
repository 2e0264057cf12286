using System.Data.Common;
using MySqlConnector;

namespace Ham4Db.ElectionServers.MySql;

/// <summary>
/// When MySQL shuts down without a replica, it confirms every commit that still waits for one. Its clients must
/// therefore be gone first. MariaDB disconnects them by itself.
/// </summary>
public static class StopHook
{
    /// <summary>The service runs this before it stops the server.</summary>
    /// <returns>False if the server must be killed instead.</returns>
    public static async Task<bool> PrepareAsync(MemberOptions options)
    {
        await using var session = MySqlSessions.Brief(options);
        try
        {
            await session.OpenAsync();
            if (!(await Vocabulary.ReadAsync(session)).IsMariaDb)
            {
                await session.ExecuteAsync("SET GLOBAL offline_mode = ON");
            }

            return true;
        }
        catch (MySqlException e)
            when (e.ErrorCode is MySqlErrorCode.SpecifiedAccessDeniedError or MySqlErrorCode.AccessDenied)
        {
            // An account from an earlier release must not turn every orderly stop into a crash.
            return true;
        }
        catch (Exception e) when (e is DbException or IOException)
        {
            return false;
        }
    }
}
