using System.Runtime.InteropServices;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Hosting;
using Microsoft.Win32.SafeHandles;

namespace Ham4Db.Agent.Fencing;

/// <summary>A Linux watchdog device, which resets the host. It is armed only while a write lease is at stake.</summary>
internal sealed partial class HardwareWatchdog(AgentOptions options, ILogger logger) : IWatchdog, IDisposable
{
    // WDIOC_SETTIMEOUT
    private const uint SetTimeout = 0xC0045706;

    private readonly HashSet<string> _problems = [];
    private FileStream? _device;
    private int _seconds;

    // A previous agent may have died with the device armed.
    private bool _mayBeArmed = true;

    private volatile bool _isUnusable;
    private volatile bool _isTooSlow;

    public bool IsBroken => _isUnusable || _isTooSlow;

    private string Device => options.Fencing.WatchdogDevice;

    public void Feed(TimeSpan? deadline)
    {
        try
        {
            if (deadline is { } time)
            {
                Arm((int)Math.Ceiling(time.TotalSeconds));
            }
            else if (_mayBeArmed)
            {
                Disarm();
            }

            _isUnusable = false;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            _isUnusable = true;
            Report(e.Message);
        }
    }

    // This leaves an armed device running: only the guard knows whether the server is safe.
    public void Dispose() => _device?.Dispose();

    [LibraryImport("libc", EntryPoint = "ioctl")]
    private static partial int Control(SafeFileHandle device, nuint request, ref int argument);

    private FileStream Open() =>
        _device ??= new(Device, FileMode.Open, FileAccess.Write, FileShare.ReadWrite, bufferSize: 0);

    private void Arm(int seconds)
    {
        var device = Open();
        _mayBeArmed = true;
        if (seconds != _seconds)
        {
            _seconds = seconds;
            var granted = seconds;
            var result = Control(device.SafeFileHandle, SetTimeout, ref granted);
            _isTooSlow = result != 0 || granted > seconds;
            if (_isTooSlow)
            {
                Report($"it does not accept a timeout of {seconds} s.");
            }
        }
        device.Write("1"u8);
    }

    // The kernel stops the device only if it is closed after this character.
    private void Disarm()
    {
        using var device = Open();
        _device = null;
        _seconds = 0;
        _isTooSlow = false;
        device.Write("V"u8);
        _mayBeArmed = false;
    }

    private void Report(string problem)
    {
        var isNew = _problems.Add(problem);
        if (isNew)
        {
            Log.WatchdogFailed(logger, Device, problem);
        }
    }
}
