using System.Collections.Concurrent;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Ham4Db.Simulator.Kernel;

/// <summary>
/// Parks the thread pool's only worker, so that the scheduler can drain the pool's queue. That captures Task.Run,
/// channels, semaphores and Durable Task's dispatchers without changing them. It relies on private members of the
/// runtime; the test that compares two traces fails if an update changes them.
/// </summary>
internal static class ParkedThreadPool
{
    private const BindingFlags Hidden = BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static;

    private static readonly Lazy<ConcurrentQueue<object>> Work = new(Park);

    /// <summary>The first use parks the pool for the rest of the process.</summary>
    public static ConcurrentQueue<object> Queue => Work.Value;

    /// <summary>Runs an item as a worker of the pool would.</summary>
    public static void Execute(object work)
    {
        switch (work)
        {
            case Action action:
                action();
                break;
            case Task task:
                ExecuteDirectly(task, Thread.CurrentThread);
                break;
            default:
                ((IThreadPoolWorkItem)work).Execute();
                break;
        }

        ResetThreadPoolThread(type: null, Thread.CurrentThread);
    }

    private static ConcurrentQueue<object> Park()
    {
        if (!ThreadPool.SetMinThreads(1, 1) || !ThreadPool.SetMaxThreads(1, 1) || ThreadPool.ThreadCount > 1)
        {
            throw new InvalidOperationException("The simulator needs a process whose thread pool is still unused.");
        }

        var parked = new ManualResetEventSlim();
        ThreadPool.UnsafeQueueUserWorkItem(WaitForever, parked, preferLocal: false);
        parked.Wait();
        var queue = typeof(ThreadPool).GetField("s_workQueue", Hidden)!.GetValue(null)!;
        return (ConcurrentQueue<object>)queue.GetType().GetField("workItems", Hidden)!.GetValue(queue)!;
    }

    private static void WaitForever(ManualResetEventSlim parked)
    {
        parked.Set();
        Thread.Sleep(Timeout.Infinite);
    }

    [UnsafeAccessor(UnsafeAccessorKind.Method)]
    private static extern void ExecuteDirectly(Task task, Thread thread);

    [UnsafeAccessor(UnsafeAccessorKind.StaticMethod)]
    private static extern void ResetThreadPoolThread(ExecutionContext? type, Thread thread);
}
