using System.Diagnostics;
using System.Text.Json;
using Ham4Db.Simulator.Judging;
using Ham4Db.Simulator.Scenarios;

namespace Ham4Db.Simulator.Commands;

/// <summary>Plays rounds in a <see cref="Worker"/>, and replaces one that crashes or hangs.</summary>
internal sealed class Player : IDisposable
{
    private static readonly TimeSpan RoundLimit = TimeSpan.FromMinutes(2);

    private Process? _worker;

    /// <summary>What its workers have used so far, including their startup.</summary>
    public TimeSpan ProcessorTime { get; private set; }

    public RoundResult Play(Scenario scenario, Detail detail = Detail.None) => Send(new(scenario, detail));

    public RoundResult Send(WorkerRequest request)
    {
        var usedBefore = _worker?.TotalProcessorTime ?? TimeSpan.Zero;
        var worker = _worker ??= StartWorker();
        var usedAtCheck = usedBefore;
        using var watchdog = new Timer(_ => KillIfStuck(), state: null, RoundLimit, RoundLimit);
        worker.StandardInput.WriteLine(JsonSerializer.Serialize(request, Scenario.Json));
        if (worker.StandardOutput.ReadLine() is { } line)
        {
            ProcessorTime += worker.TotalProcessorTime - usedBefore;
            return JsonSerializer.Deserialize<RoundResult>(line, Scenario.Json)!;
        }

        Dispose();
        return RoundResult.Of(request.Scenario, [new(ViolationKind.Simulator, "The worker has crashed or hung.")]);

        // On a busy machine a round may take any time, so only the processor time counts.
        void KillIfStuck()
        {
            var used = worker.HasExited ? usedAtCheck : worker.TotalProcessorTime;
            if (used == usedAtCheck || used - usedBefore > RoundLimit)
            {
                worker.Kill();
            }

            usedAtCheck = used;
        }
    }

    public void Dispose()
    {
        if (_worker is not { } worker)
        {
            return;
        }

        _worker = null;
        worker.StandardInput.Close();
        worker.WaitForExit();
        Site.DeleteFolderOf(worker.Id);
        worker.Dispose();
    }

    private static Process StartWorker()
    {
        var start = new ProcessStartInfo("dotnet", [typeof(Player).Assembly.Location, Worker.Command])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            UseShellExecute = false,
        };

        // The product sizes its pools by the number of processors, which must not change a trace.
        start.Environment["DOTNET_PROCESSOR_COUNT"] = "2";

        // W^X slows down the JIT compiler, which is most of the cost of the first hundred rounds.
        start.Environment["DOTNET_EnableWriteXorExecute"] = "0";

        // A worker runs long enough to profit from optimized code, which test.sh postpones for short-lived processes.
        start.Environment.Remove("DOTNET_TC_CallCountThreshold");
        return Process.Start(start)!;
    }
}
