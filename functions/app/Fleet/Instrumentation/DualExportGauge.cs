using System.Diagnostics.Metrics;
using Prometheus;

namespace Ham4Db.Functions.Fleet;

/// <summary>A number of things, told under one name to Prometheus and to OpenTelemetry.</summary>
internal sealed class DualExportGauge
{
    private readonly string[] _labels;
    private readonly Gauge _scraped;
    private volatile IReadOnlyList<Measurement<double>> _latest = [];

    public DualExportGauge(MetricFactory factory, Meter meter, string name, string help, params string[] labels)
    {
        _labels = labels;
        _scraped = factory.CreateGauge(name, help, labels);
        meter.CreateObservableGauge(name, () => _latest, unit: null, help);
    }

    /// <summary>Sets the only value.</summary>
    public void Set(double value)
    {
        _scraped.Set(value);
        _latest = [new Measurement<double>(value)];
    }

    /// <summary>Sets one series for each item and removes all others, so that nothing is reported of what is forgotten.</summary>
    public void Replace<T>(IEnumerable<T> items, Func<T, string[]> labels, Func<T, double> value)
    {
        var current = items.ToList();
        var kept = current.Select(item => string.Join('\0', labels(item))).ToHashSet();
        foreach (
            var gone in _scraped.GetAllLabelValues().Where(known => !kept.Contains(string.Join('\0', known))).ToList()
        )
        {
            _scraped.RemoveLabelled(gone);
        }

        Sum(current, labels, value);
    }

    /// <summary>Counts things by their labels. What is no more reads 0, or an alert would never end.</summary>
    public void Count<T>(IEnumerable<T> items, Func<T, string[]> labels) => Sum(items, labels, _ => 1);

    /// <summary>Adds up a value of things by their labels. What is no more reads 0.</summary>
    public void Sum<T>(IEnumerable<T> items, Func<T, string[]> labels, Func<T, double> value)
    {
        var sums = items
            .GroupBy(item => string.Join('\0', labels(item)))
            .ToDictionary(same => same.Key, same => same.Sum(value));
        foreach (var known in _scraped.GetAllLabelValues())
        {
            sums.TryAdd(string.Join('\0', known), 0);
        }
        List<Measurement<double>> latest = [];
        foreach (var (key, sum) in sums)
        {
            var values = key.Split('\0');
            _scraped.WithLabels(values).Set(sum);
            latest.Add(new Measurement<double>(sum, LabelTags.Of(_labels, values)));
        }

        _latest = latest;
    }
}
