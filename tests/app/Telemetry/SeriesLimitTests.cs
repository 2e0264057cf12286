using System.Diagnostics.Metrics;
using Ham4Db.Functions.Fleet;
using Ham4Db.Functions.Publishing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry;
using OpenTelemetry.Metrics;

namespace Ham4Db.Functions.Tests.Telemetry;

[Collection(nameof(Alone))]
public sealed class SeriesLimitTests
{
    private const string Gauge = "ham4db_instance_example";

    [Fact]
    public void Each_instance_of_a_large_fleet_keeps_its_own_series()
    {
        using var exporter = new SeriesCounter();
        using var reader = new BaseExportingMetricReader(exporter);
        var services = new ServiceCollection();
        services.AddInstruments(new ConfigurationBuilder().Build()).WithMetrics(metrics => metrics.AddReader(reader));
        using var provider = services.BuildServiceProvider();
        var meters = provider.GetRequiredService<MeterProvider>();
        using var meter = new Meter(Instruments.Name);
        var series = Enumerable
            .Range(0, 10_000)
            .Select(i => new Measurement<int>(1, new KeyValuePair<string, object?>("instance", i)));
        meter.CreateObservableGauge(Gauge, () => series);

        meters.ForceFlush();

        Assert.Equal(10_000, exporter.Count);
    }

    private sealed class SeriesCounter : BaseExporter<Metric>
    {
        public int Count { get; private set; }

        public override ExportResult Export(in Batch<Metric> batch)
        {
            foreach (var metric in batch)
            {
                foreach (ref readonly var _ in metric.GetMetricPoints())
                {
                    Count += metric.Name == Gauge ? 1 : 0;
                }
            }

            return ExportResult.Success;
        }
    }
}
