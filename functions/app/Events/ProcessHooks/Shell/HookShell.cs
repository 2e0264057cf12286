using System.ComponentModel;
using System.Diagnostics;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Events;

/// <summary>Runs one hook in a shell, within the timeout.</summary>
public sealed class HookShell(Ham4DbOptions options, TimeProvider time, ILogger<HookShell> logger)
{
    // A daemon that the hook has started can hold the pipes open indefinitely.
    private static readonly TimeSpan DrainTime = TimeSpan.FromSeconds(1);

    /// <summary>Runs the command. Cancellation kills it.</summary>
    internal async Task<HookResult> RunAsync(HookCommand command, HookEvent hook, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var result = await ExecuteAsync(command, hook, cancellationToken);
        var level = result.IsSuccessful ? LogLevel.Information : LogLevel.Warning;
        HookLog.Ended(logger, level, hook.Id, result.Description);
        return result;
    }

    /// <summary>A program that every hook needs and that this host lacks; null for none.</summary>
    internal static string? FindMissingProgram(Ham4DbOptions options)
    {
        var folders = (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator);
        string[] programs = ["timeout", ShellOf(options)];
        return Array.Find(programs, program =>
            !folders.Any(folder => File.Exists(program.Contains('/') ? program : Path.Combine(folder, program)))
        );
    }

    private static string ShellOf(Ham4DbOptions options) =>
        options.ProcessesShellCommand is { Length: > 0 } configured ? configured : "bash";

    private async Task<HookResult> ExecuteAsync(
        HookCommand command,
        HookEvent hook,
        CancellationToken cancellationToken
    )
    {
        var seconds = command.TimeoutSeconds ?? options.ProcessesTimeoutSeconds;
        var setting = command.TimeoutSeconds is null
            ? nameof(options.ProcessesTimeoutSeconds)
            : nameof(options.RollingRestartTimeoutSeconds);
        var shell = ShellOf(options);
        var template = new ShellTemplate(shell, command.Script);
        var prefix = await PipeSignal.GetPrefixAsync();
        var started = time.GetTimestamp();
        using var process = new Process();
        process.StartInfo = Prepare([.. prefix, shell], template, hook, seconds);
        try
        {
            process.Start();
        }
        catch (Win32Exception exception)
        {
            return new HookResult(IsSuccessful: false, $"{command} could not be started: {exception.Message}");
        }

        var output = await WaitAsync(process, cancellationToken);
        var outcome = process.ExitCode switch
        {
            0 => "succeeded",
            124 or 137 when time.GetElapsedTime(started).TotalSeconds >= seconds =>
                $"was killed after {seconds} s ({setting})",
            var status => $"failed with exit status {status}",
        };
        var altered =
            template.Altered.Count == 0
                ? ""
                : $" Special characters in {string.Join(", ", template.Altered)} were replaced with underscores.";
        var printed = output.Length == 0 ? "" : $" Output: {output}";
        return new HookResult(process.ExitCode == 0, $"{command} {outcome}.{altered}{printed}");
    }

    private async Task<string> WaitAsync(Process process, CancellationToken cancellationToken)
    {
        process.StandardInput.Close();
        var output = new OutputTail();
        var drained = Task.WhenAll(
            Task.Run(Drain(process.StandardOutput), CancellationToken.None),
            Task.Run(Drain(process.StandardError), CancellationToken.None)
        );
        try
        {
            await process.WaitForExitAsync(cancellationToken);
        }
        catch (OperationCanceledException)
        {
            process.Kill(entireProcessTree: true);
            throw;
        }

        await Task.WhenAny(drained, Task.Delay(DrainTime, time, cancellationToken));
        return output.Show(Secrets.Of(options));

        Func<Task> Drain(StreamReader reader) => () => output.DrainAsync(reader);
    }

    // timeout(1) kills the whole process group, and does so even if the manager has died in the meantime.
    private static ProcessStartInfo Prepare(string[] shell, ShellTemplate template, HookEvent hook, int seconds)
    {
        var values = HookValues.Of(hook.Fields);
        var start = new ProcessStartInfo(
            "timeout",
            ["-s", "KILL", $"{seconds}", .. shell, "-c", template.Fill(values), "hook"]
        )
        {
            UseShellExecute = false,
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        if (hook.Point == HookPoint.PostTakePrimary)
        {
            // orchestrator passes host:port to this hook alone.
            values["successorHost"] = hook.Successor;
            values["failedHost"] = hook.Subject;
            start.ArgumentList.Add(hook.Successor);
            start.ArgumentList.Add(hook.Subject);
        }

        var settings = start.Environment.Keys.Where(name =>
            name.StartsWith("Ham4Db__", StringComparison.OrdinalIgnoreCase)
        );
        foreach (var name in settings.Concat(values.Keys.Select(HookValues.VariableOf)).ToList())
        {
            start.Environment.Remove(name);
        }

        var variables = values
            .Where(pair => pair.Value is not null)
            .Select(pair => KeyValuePair.Create(HookValues.VariableOf(pair.Key), pair.Value!));
        foreach (var (name, value) in variables.Concat(template.Variables))
        {
            start.Environment[name] = value.Replace('\0', ' ');
        }

        return start;
    }
}
