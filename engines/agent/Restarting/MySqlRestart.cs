using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.MySql;

namespace Ham4Db.Agent.Restarting;

/// <summary>Restarts MySQL or MariaDB if its options make it read-only. Only a manager gives a primary its writes back.</summary>
internal sealed class MySqlRestart(DatabaseOptions options, MySqlServer mySql) : IRestartMethod
{
    // InnoDB deletes its temporary tablespace at every shutdown.
    public bool HasCrashed(SeenServer server) => File.Exists(Path.Combine(options.DataFolder, "ibtmp1"));

    // A read-only server is harmless even if it has been replaced, and it can rejoin only while it runs.
    public string? WhyNotStart(SeenServer server) =>
        StartOptions.AreReadOnly(server.Arguments, options.DataFolder, options.MySql.IsMariaDb)
            ? null
            : "It may start writable. Set read_only=ON in my.cnf.";

    public Task StartAsync(CancellationToken cancellationToken) => mySql.StartAsync(cancellationToken);
}
