using System.Diagnostics;
using Ham4Db.Core.Model;

namespace Ham4Db.Durability.Tests.Manager;

/// <summary>Told of every change that the manager makes, and ends or holds the process at the one that was asked for.</summary>
internal sealed class Breakpoints
{
    private readonly Lock _lock = new();
    private readonly Dictionary<Boundary, TaskCompletionSource?> _armed = [];
    private readonly Dictionary<Boundary, TaskCompletionSource> _held = [];
    private readonly List<Trap> _traps = [];
    private Dictionary<string, int> _seen = [];

    /// <summary>Counts from now on. A place of death takes the place of all that was armed, one to be held at is one more.</summary>
    public void Arm(Boundary boundary, bool isKill)
    {
        lock (_lock)
        {
            _seen = [];
            if (isKill)
            {
                _armed.Clear();
            }
            _armed[boundary] = isKill
                ? null
                : new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }

    /// <summary>Lets go what is held there.</summary>
    public void Go(Boundary boundary)
    {
        lock (_lock)
        {
            if (_held.Remove(boundary, out var held))
            {
                held.SetResult();
            }
        }
    }

    /// <summary>Sets a trap in one cluster. The process is killed when all traps are sprung.</summary>
    public void Set(Trap trap)
    {
        lock (_lock)
        {
            _traps.Add(trap);
        }
    }

    /// <summary>Springs the trap of a cluster, wherever its work is.</summary>
    public void Spring(string clusterId)
    {
        lock (_lock)
        {
            if (_traps.Find(t => t.Covers([clusterId])) is not { } trap)
            {
                return;
            }
            trap.IsSprung = true;
            if (_traps.TrueForAll(t => t.IsSprung))
            {
                Die();
            }
        }
    }

    /// <summary>Makes a change.</summary>
    /// <param name="subjects">What may tell its cluster.</param>
    /// <param name="label">Its kind.</param>
    /// <param name="change">It.</param>
    public async Task<T> AroundAsync<T>(IReadOnlyList<string> subjects, string label, Func<Task<T>> change)
    {
        int occurrence;
        Trap? trap;
        lock (_lock)
        {
            trap = _traps.Find(t => t.Covers(subjects));
            occurrence = trap?.Count(label) ?? (_seen[label] = _seen.GetValueOrDefault(label) + 1);
        }

        Task PassAsync(Boundary here) => trap is null ? AtAsync(here) : AtAsync(trap, here);
        await PassAsync(new Boundary(IsBefore: true, occurrence, label));
        var result = await change();
        Console.WriteLine($"change {label}");
        await PassAsync(new Boundary(IsBefore: false, occurrence, label));
        return result;
    }

    /// <inheritdoc cref="AroundAsync{T}(IReadOnlyList{string}, string, Func{Task{T}})"/>
    public Task AroundAsync(IReadOnlyList<string> subjects, string label, Func<Task> change) =>
        AroundAsync(subjects, label, async () =>
        {
            await change();
            return true;
        });

    /// <summary>Changes a server.</summary>
    public Task<T> AroundAsync<T>(InstanceKey server, string label, Func<Task<T>> change) =>
        AroundAsync([$"{server.Port}"], label, change);

    /// <summary>Changes a server.</summary>
    public Task AroundAsync(InstanceKey server, string label, Func<Task> change) =>
        AroundAsync([$"{server.Port}"], label, change);

    private static void Die()
    {
        Process.GetCurrentProcess().Kill();
        Thread.Sleep(Timeout.Infinite);
    }

    private Task AtAsync(Trap trap, Boundary here)
    {
        lock (_lock)
        {
            trap.Pass(here);
            if (_traps.TrueForAll(t => t.IsSprung))
            {
                Die();
            }
            return trap.IsSprung ? Task.Delay(Timeout.Infinite) : Task.CompletedTask;
        }
    }

    private async Task AtAsync(Boundary here)
    {
        Task go;
        lock (_lock)
        {
            if (!_armed.Remove(here, out var held))
            {
                return;
            }
            if (held is null)
            {
                Die();
            }
            _held[here] = held!;
            go = held!.Task;
        }

        Console.WriteLine($"held {here}");
        await go;
    }
}
