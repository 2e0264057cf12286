using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;
using Ham4Db.Engines.Shared.Joining;

namespace Ham4Db.Agent.Joining;

/// <summary>
/// Runs the update command that root has put on this host. A request chooses only when, and whether a reboot follows.
/// The command gets a unit of its own, because it may restart the agent.
/// </summary>
/// <param name="serverUnit">The server's unit.</param>
internal sealed class HostUpdate(string serverUnit) : IServerSetup
{
    public const string CommandFile = "/etc/ham4db/update";

    private const string Unit = "ham4db-update";
    private const string Folder = "/var/lib/ham4db-update";
    private const string BegunFile = $"{Folder}/begun";
    private const string ResultFile = $"{Folder}/result";

    // A boot empties /run.
    private const string SameBootFile = "/run/ham4db-update";
    private const string ShowLog = $"See 'journalctl -u {Unit}' there.";

    // Nothing is recorded unless this runs, so a helper that dies before has not begun the update.
    private const string Script = $"""
        rm -f {ResultFile} && : >{SameBootFile} && echo "$1" >{BegunFile} && sync {BegunFile} {Folder} || exit
        {CommandFile}
        code=$?
        echo $code >{ResultFile} && sync
        [ $code = 0 ] || exit $code
        [ "$2" != reboot ] || systemctl reboot

        """;

    public static bool Handles(SetupStep step) => step is SetupStep.SetupCheckUpdate or SetupStep.SetupUpdateHost;

    public async Task<SetupAnswer> RunAsync(SetupRequest request, CancellationToken cancellationToken)
    {
        if (request.Step == SetupStep.SetupCheckUpdate)
        {
            EnsureConfigured();
            return new();
        }

        // systemd refuses questions while it shuts down, or while its own package is upgraded.
        try
        {
            return await AdvanceAsync(request);
        }
        catch (JoinException exception)
        {
            return new() { Awaited = exception.Message };
        }
    }

    private async Task<SetupAnswer> AdvanceAsync(SetupRequest request)
    {
        if (await IsActiveAsync(Unit))
        {
            return new() { Awaited = $"{CommandFile} is running." };
        }

        var isBegun = (await SystemSetup.ReadAsync(BegunFile))?.Trim() == request.UpdateId;
        return new() { Awaited = isBegun ? await ReportAsync(request.Reboots) : await BeginAsync(request) };
    }

    private static void EnsureConfigured()
    {
        const UnixFileMode Shared = UnixFileMode.GroupWrite | UnixFileMode.OtherWrite;
        if (!File.Exists(CommandFile))
        {
            throw new ActionFailedException(
                $"There is no {CommandFile}. Put the host's update commands there, as root."
            );
        }

        var mode = File.GetUnixFileMode(CommandFile);
        var folderMode = File.GetUnixFileMode(Path.GetDirectoryName(CommandFile)!);
        if (!ForeignFiles.IsRootsOwn(CommandFile) || ((mode | folderMode) & Shared) != UnixFileMode.None)
        {
            throw new ActionFailedException(
                $"{CommandFile} runs as root, so it must be no link, and only root may be able to write to it and its directory."
            );
        }

        if (!mode.HasFlag(UnixFileMode.UserExecute))
        {
            throw new ActionFailedException($"{CommandFile} is not executable. Run 'chmod u+x {CommandFile}'.");
        }
    }

    private static async Task<bool> IsActiveAsync(string unit) =>
        await SystemSetup.RunAsync("systemctl", "show", "--value", "-p", "ActiveState", unit)
            is not ("inactive" or "failed");

    private static async Task<string> ReportAsync(bool reboots) =>
        (await SystemSetup.ReadAsync(ResultFile))?.Trim() switch
        {
            "0" => reboots && File.Exists(SameBootFile) ? "The host is about to reboot." : "",
            null or "" => throw new ActionFailedException($"{CommandFile} was interrupted. {ShowLog}"),
            var code => throw new ActionFailedException($"{CommandFile} ended with exit code {code}. {ShowLog}"),
        };

    private async Task<string> BeginAsync(SetupRequest request)
    {
        EnsureConfigured();

        // A request that arrives late must not restart a server that has become the primary.
        if (await IsActiveAsync(serverUnit))
        {
            return "The update begins only while the server is down.";
        }

        await SystemSetup.WriteAsync($"{Folder}/run", Script, SystemSetup.Private);
        await SystemSetup.RunAsync(
            "systemd-run",
            "--quiet",
            "--collect",
            $"--unit={Unit}",
            "--setenv=DEBIAN_FRONTEND=noninteractive",
            "/bin/sh",
            $"{Folder}/run",
            request.UpdateId,
            request.Reboots ? "reboot" : "stay"
        );
        return $"{CommandFile} is running.";
    }
}
