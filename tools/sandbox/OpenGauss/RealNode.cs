using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Topologies.OpenGauss;

/// <summary>One real openGauss server. Its processes, files and protocol are near enough to PostgreSQL's for all but starting, stopping and logging in.</summary>
internal sealed class RealNode(PostgreSqlInstallation installation, int index, string top, int port, string role)
    : PostgreSqlNode(installation, index, Path.Combine(top, $"{index + 1}"), $"127.0.0.{11 + index}", port)
{
    public const string Password = "Of-tests-0nly";

    public override string ConnectionString => ConnectionStringFor(Host, Port);

    public static string ConnectionStringFor(string host, int port) =>
        $"Host={host};Port={port};Username={PostgreSqlAccounts.ManagerUser};Password={Password};Database=postgres;Pooling=false;Timeout=5;Cancellation Timeout=-1;Server Compatibility Mode=NoTypeLoading;SSL Mode=Disable;GSS Encryption Mode=Disable";

    /// <summary>Starts it in the role that it had at first.</summary>
    public override Task StartAsync(CancellationToken cancellationToken = default) =>
        ControlAsync(["start", "-M", role, "-l", LogPath], cancellationToken);

    public override Task StopAsync(CancellationToken cancellationToken = default) =>
        IsRunning ? ControlAsync(["stop", "-m", "fast"], cancellationToken) : Task.CompletedTask;

    private Task<string> ControlAsync(string[] arguments, CancellationToken cancellationToken) =>
        Shell.RunAsync(
            Path.Combine(Folder, "../og/run"),
            ["gs_ctl", .. arguments, "-D", DataFolder],
            cancellationToken
        );
}
