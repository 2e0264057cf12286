using Ham4Db.Agent.Elections;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;
using Ham4Db.Engines.Shared.Joining;
using MySqlConnector;

namespace Ham4Db.Agent.Joining;

/// <summary>The steps of the setup on MySQL and MariaDB. They run as root, in <see cref="RootHelper"/>.</summary>
internal sealed class MySqlSetup(MySqlHost host) : IServerSetup
{
    // The server reads option files in the order of their names, so this one overrides Ham4Db's other one.
    private string PlacementFile => Path.Combine(host.OptionFolder, "zzz-ham4db-placement.cnf");

    public async Task<SetupAnswer> RunAsync(SetupRequest request, CancellationToken cancellationToken)
    {
        var chosen = new MySqlChosenSettings(host);
        switch (request.Step)
        {
            case SetupStep.SetupStart:
                await ControlUnitAsync("start");
                return new();
            case SetupStep.SetupStandDown:
                await StandDownAsync(request);
                return new();
            case SetupStep.SetupStop:
                await SystemSetup.RunAsync("systemctl", "stop", host.Unit);
                return new();
            case SetupStep.SetupStartInert:
                await ReplaceAsync(
                    Path.Combine(host.OptionFolder, ElectedMySql.InertFile),
                    ElectedMySql.InertOptions(
                        isMariaDb: host.Unit.StartsWith("mariadb", StringComparison.Ordinal),
                        request.Confirmed
                    )
                );
                return new();
            case SetupStep.SetupStartOrdinary:
                File.Delete(Path.Combine(host.OptionFolder, ElectedMySql.InertFile));
                return new();
            case SetupStep.SetupApplySettings:
                await chosen.ApplyAsync(request.Chosen ?? new(), await host.TryReadVariablesAsync());
                return new();
        }

        var running = await host.ReadVariablesAsync();
        var settings = new MySqlSettings(host, running, request.Installs);
        var accounts = new MySqlAccounts(settings.IsMariaDb, settings.Version, new(running));
        switch (request.Step)
        {
            case SetupStep.SetupSurvey:
                return await new MySqlSurvey(host, running, settings).RunAsync(request);
            case SetupStep.SetupPreviewSettings:
                return await chosen.PreviewAsync(request.Chosen, running);
            case SetupStep.SetupEnableGtids:
                return await new MySqlGtids(host, running).AdvanceAsync(request);
            case SetupStep.SetupRestoreAccounts:
                await RestoreAsync(running, accounts.Restore(request));
                break;
            case SetupStep.SetupAdmitVoter:
                // An election may have opened the server meanwhile, and must not be undone.
                string[] relock =
                    running.GetValueOrDefault("super_read_only") == "ON"
                        ? ["SET GLOBAL super_read_only = @@global.read_only"]
                        : [];
                await RunUnloggedAsync(running, [.. accounts.AdmitVoter(request), .. relock]);
                break;
            case SetupStep.SetupTakeOver:
                await TakeOverAsync(request, running, accounts);
                break;
            case SetupStep.SetupConfigure:
                await ReloadCertificateAsync(settings);
                await ConfigureAsync(running, request.Installs, request.Restarts);
                break;
            case SetupStep.SetupStartAcknowledging:
                File.Delete(PlacementFile);
                break;
            case SetupStep.SetupStartWithoutAcknowledging:
                await ReplaceAsync(PlacementFile, settings.ToPlacementFile());
                break;
            case SetupStep.SetupAwaitCopy:
                await AwaitCopyAsync(request, running, settings, accounts);
                break;
            case SetupStep.SetupKeepData:
                await KeepDataAsync(request, running, settings, accounts);
                break;
            case SetupStep.SetupAddAccounts:
                await WriteAsync(running, accounts.Add(request));
                break;
            case SetupStep.SetupDropAccounts:
                await WriteAsync(running, accounts.Drop(request));
                await DisconnectAsync(request.Replica.User);
                break;
            case SetupStep.SetupAddDatabase when request.Confirmed:
                await WriteAsync(running, accounts.RestoreDatabase(request));
                break;
            case SetupStep.SetupAddDatabase:
                await WriteAsync(running, accounts.AddDatabase(request));
                break;
            case SetupStep.SetupReloadCertificate:
                await ReloadCertificateAsync(settings);
                break;
        }

        return new();
    }

    /// <summary>Some hosts give the directory of the option files to the database account.</summary>
    /// <returns>The file's former text; null if it is new.</returns>
    private static async Task<string?> ReplaceAsync(string optionFile, string text)
    {
        var former = ForeignFiles.ReadUnlinked(optionFile);
        await SystemSetup.WriteAsync(optionFile, text, SystemSetup.ForAll);
        return former;
    }

    private async Task ControlUnitAsync(string verb)
    {
        // After failed starts, systemd refuses the next one for a while.
        await SystemSetup.TryAsync(new("systemctl", ["reset-failed", host.Unit]));
        try
        {
            await SystemSetup.RunAsync("systemctl", verb, host.Unit);
        }
        catch (JoinException exception)
        {
            throw new JoinException(await ReadLastErrorAsync() ?? exception.Message);
        }
    }

    // systemctl says only that the server has failed. The first error of its last start says why.
    private async Task<string?> ReadLastErrorAsync()
    {
        var run = await SystemSetup.RunAsync("systemctl", "show", "-P", "InvocationID", host.Unit);
        var log = await SystemSetup.RunAsync("journalctl", "-q", "-o", "cat", $"_SYSTEMD_INVOCATION_ID={run.Trim()}");
        var error = log.Split('\n').FirstOrDefault(line => line.Contains("[ERROR]", StringComparison.Ordinal));
        return error is null
            ? null
            : $"{host.Unit} did not start: {error[error.IndexOf('[', StringComparison.Ordinal)..]}";
    }

    private async Task TakeOverAsync(SetupRequest request, Dictionary<string, string> running, MySqlAccounts accounts)
    {
        var isolation = new MySqlIsolation(host, running);
        await isolation.ApplyReceivedAsync();
        await isolation.DetachAsync();
        await ConfigureAsync(running, request.Installs, restarts: true);
        await host.QueryAsync(string.Join("; ", accounts.RestoreAll(request).Prepend("SET GLOBAL read_only = OFF")));
    }

    // Unlike a setting, a restart ends the commits that wait for a replica without acknowledging them.
    private async Task StandDownAsync(SetupRequest request)
    {
        var isHarmless = await host.TryReadVariablesAsync() is { } before && before["read_only"] != "OFF";
        if (!isHarmless && !await TryRestartMemberAsync())
        {
            return;
        }

        var running = await host.ReadVariablesAsync();
        var settings = new MySqlSettings(host, running, installs: false);
        var accounts = new MySqlAccounts(settings.IsMariaDb, settings.Version, new(running));
        await new MySqlIsolation(host, running).DetachAsync();
        await host.QueryAsync("SET GLOBAL read_only = ON");
        await (
            File.Exists(host.OptionFile)
                ? AdmitAgentAsync(request, running, accounts)
                : AwaitCopyAsync(request, running, settings, accounts)
        );
    }

    // A member whose data is too damaged to start commits nothing, and its copy replaces that data.
    private async Task<bool> TryRestartMemberAsync()
    {
        try
        {
            await ControlUnitAsync("restart");
            return true;
        }
        catch (JoinException) when (File.Exists(host.OptionFile))
        {
            await SystemSetup.RunAsync("systemctl", "stop", host.Unit);
            return false;
        }
    }

    // The agent must log in before the copy brings its account.
    private Task AdmitAgentAsync(SetupRequest request, Dictionary<string, string> running, MySqlAccounts accounts) =>
        RunUnloggedAsync(running, accounts.AddAgent(request));

    private async Task RunUnloggedAsync(Dictionary<string, string> running, IEnumerable<string> statements)
    {
        string[] unlock =
            running.GetValueOrDefault("super_read_only") == "ON" ? ["SET GLOBAL super_read_only = OFF"] : [];
        await host.QueryAsync(string.Join("; ", [.. unlock, "SET SESSION sql_log_bin = 0", .. statements]));
    }

    private async Task ReloadCertificateAsync(MySqlSettings settings)
    {
        if (settings.IsInstalled)
        {
            await host.QueryAsync(settings.IsMariaDb ? "FLUSH LOCAL SSL" : "ALTER INSTANCE RELOAD TLS");
        }
    }

    // A dump that replaces the accounts also stops MariaDB's replicas, so each of them restores its own, without a log.
    private async Task RestoreAsync(Dictionary<string, string> running, IEnumerable<string> statements)
    {
        if (running.GetValueOrDefault("super_read_only") == "ON")
        {
            throw new ActionFailedException("The server is read-only, and gets the accounts from its primary.");
        }

        var isLogged = !MySqlSettings.IsOfMariaDb(running) && running["read_only"] == "OFF";
        await host.QueryAsync(string.Join("; ", statements.Prepend($"SET SESSION sql_log_bin = {(isLogged ? 1 : 0)}")));
    }

    // root overrides read_only, and a write anywhere but on the primary would make that server diverge.
    private async Task WriteAsync(Dictionary<string, string> running, IEnumerable<string> statements)
    {
        if (running["read_only"] != "OFF")
        {
            throw new ActionFailedException("The server is read-only, so no account was changed.");
        }

        await host.QueryAsync(string.Join("; ", statements));
    }

    // A removed server keeps replicating over its open connection, although its account is gone.
    private async Task DisconnectAsync(string user)
    {
        foreach (
            var row in await host.QueryAsync($"SELECT ID FROM information_schema.PROCESSLIST WHERE USER = '{user}'")
        )
        {
            try
            {
                await host.QueryAsync($"KILL {row[0]}");
            }
            catch (ActionFailedException exception)
                when (exception.InnerException is MySqlException { ErrorCode: MySqlErrorCode.NoSuchThread })
            {
                // It has just ended.
            }
        }
    }

    private async Task AwaitCopyAsync(
        SetupRequest request,
        Dictionary<string, string> running,
        MySqlSettings settings,
        MySqlAccounts accounts
    )
    {
        if (!request.Confirmed && !await new MySqlSurvey(host, running, settings).IsEmptyAsync())
        {
            throw new ActionFailedException("The server holds data or replicates, so it was not changed.");
        }

        await AdmitAgentAsync(request, running, accounts);
        await ConfigureAsync(running, installs: true, restarts: true);

        // These take effect on the copy, which has the primary's named time zones.
        await InheritAsync(request, running);
    }

    // The server may have missed new passwords. The managers compare its transactions before they give it a source.
    private async Task KeepDataAsync(
        SetupRequest request,
        Dictionary<string, string> running,
        MySqlSettings settings,
        MySqlAccounts accounts
    )
    {
        if (settings.IsInstalled && running["read_only"] == "OFF")
        {
            throw new ActionFailedException("The server accepts writes, so it was not changed. Set read_only first.");
        }

        await new MySqlIsolation(host, running).DetachAsync();
        await RunUnloggedAsync(running, accounts.Add(request));
        await InheritAsync(request, running);
        await ConfigureAsync(running, installs: true, restarts: true);
    }

    private async Task InheritAsync(SetupRequest request, Dictionary<string, string> running)
    {
        await new MySqlDefaults(host, running).InheritAsync(request.Shared ?? new());
        await new MySqlChosenSettings(host).InheritAsync(request.Shared?.Chosen ?? new());
    }

    private async Task ConfigureAsync(Dictionary<string, string> running, bool installs, bool restarts)
    {
        var settings = new MySqlSettings(host, running, installs);
        var before = await ReplaceAsync(host.OptionFile, settings.ToOptionFile());
        await new MySqlDefaults(host, running).EnsureAsync(settings.IsOurs);

        // That unit would let any client start a fenced server. Most servers do not have it.
        await SystemSetup.TryAsync(new("systemctl", ["disable", "--now", Path.ChangeExtension(host.Unit, "socket")]));
        await SystemSetup.RunAsync("systemctl", "enable", "--quiet", host.Unit);
        var missing = settings.Missing.ToList();
        foreach (var setting in missing.Where(settings.CanSetOnline))
        {
            await host.QueryAsync($"SET GLOBAL {setting.Name} = {setting.Value}");
        }

        // A request that is repeated or late finds nothing missing, so it restarts nothing.
        if (!restarts || (settings.CanCopy && missing.TrueForAll(settings.CanSetOnline)))
        {
            return;
        }

        await RestartAsync(before);
        var overridden = new MySqlSettings(host, await host.ReadVariablesAsync(), installs)
            .Missing.Select(setting => setting.Name)
            .ToList();
        if (overridden.Count > 0)
        {
            throw new ActionFailedException(
                $"The server has restarted without these settings of {host.OptionFile}: {string.Join(", ", overridden)}. Remove what overrides them."
            );
        }
    }

    private async Task RestartAsync(string? formerOptions)
    {
        var (code, _) = await SystemSetup.TryAsync(new("systemctl", ["restart", host.Unit]));
        if (code == 0)
        {
            return;
        }

        await ReplaceAsync(host.OptionFile, formerOptions ?? "");
        await SystemSetup.TryAsync(new("systemctl", ["restart", host.Unit]));
        throw new ActionFailedException(
            $"The server did not start with the new settings, so the old ones are back. See 'journalctl -u {host.Unit}'."
        );
    }
}
