using Ham4Db.Agent.Commands;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.MySql;
using Ham4Db.Agent.PostgreSql;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Joining;

/// <summary>Tests an account from the managers before it replaces the agent's own. Their store may be a restored one.</summary>
internal sealed class AccountTrial(
    AgentOptions options,
    CommandRunner runner,
    IServiceProvider services,
    TimeProvider time
)
{
    /// <summary>Whether the local server accepts it.</summary>
    public async Task<bool> WorksAsync(Login offered, CancellationToken cancellationToken)
    {
        try
        {
            await LogInAsync(offered, cancellationToken);
            return true;
        }
        catch (ActionFailedException)
        {
            return false;
        }
    }

    private Task LogInAsync(Login login, CancellationToken cancellationToken)
    {
        var database = options.Database with { ManagerUser = login.User };
        if (database.Engine == Engine.Mysql)
        {
            var withPassword = database with { MySql = database.MySql with { Password = login.Password } };
            return new MySqlServer(withPassword, runner, time).QueryAsync("SELECT 1", cancellationToken);
        }

        // The variable outranks the password file.
        var programs = services
            .GetRequiredService<DatabasePrograms>()
            .With(new Dictionary<string, string> { ["PGPASSWORD"] = login.Password });
        return new PostgreSqlServer(options with { Database = database }, programs).SqlAsync(
            "SELECT 1",
            cancellationToken
        );
    }
}
