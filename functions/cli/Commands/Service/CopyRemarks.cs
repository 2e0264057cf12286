using System.Globalization;

namespace Ham4Db.Cli.Commands;

/// <summary>Tells how far a copy is, now and then.</summary>
internal sealed class CopyRemarks(IProgress<string> remarks, TimeProvider time) : IProgress<(string Table, long Rows)>
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    private long _last = time.GetTimestamp();

    public void Report((string Table, long Rows) value)
    {
        if (time.GetElapsedTime(_last) < Interval)
        {
            return;
        }
        _last = time.GetTimestamp();
        remarks.Report(string.Create(CultureInfo.InvariantCulture, $"{value.Table}: {value.Rows} rows"));
    }
}
