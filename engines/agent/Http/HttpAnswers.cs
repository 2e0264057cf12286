using System.Globalization;
using System.Text;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Fencing;
using Ham4Db.Agent.Hosting;
using Ham4Db.Agent.Protocol;

namespace Ham4Db.Agent.Http;

/// <summary>The port for HTTP: looks only, and never oftener than once in a while, whoever asks.</summary>
internal sealed class HttpAnswers(
    AgentOptions options,
    InstanceDescriber describer,
    Contacts contacts,
    WriteLease lease,
    SourceReport source
)
{
    private static readonly TimeSpan Age = TimeSpan.FromSeconds(5);

    public async Task AnswerAsync(HttpContext context)
    {
        var (status, type, text) = context.Request.Path.Value switch
        {
            "/health" => Health(await describer.DescribeAsync(Age, context.RequestAborted)),
            SourceReport.Route => (200, "application/json", await source.ReadAsync(context.RequestAborted)),
            "/metrics" => (
                200,
                "text/plain; version=0.0.4; charset=utf-8",
                Metrics(await describer.DescribeAsync(Age, context.RequestAborted))
            ),
            // Any other path, as the first Ham4DB's server asks by several.
            _ => options.ClusterName.Length > 0
                ? (200, "text/plain; charset=utf-8", options.ClusterName)
                : (500, "text/plain; charset=utf-8", "ClusterName is not configured."),
        };
        context.Response.StatusCode = status;
        context.Response.ContentType = type;
        context.Response.Headers.CacheControl = "no-store";
        await context.Response.WriteAsync(text, context.RequestAborted);
    }

    private static (int Status, string Type, string Text) Health(Instance instance) =>
        (
            instance.Healthy ? 200 : 503,
            "text/plain; charset=utf-8",
            $"agent ok\ndatabase {(instance.Process.Alive ? "runs" : "is down")}, {(instance.Answers ? "answers" : "does not answer")}\nrole {instance.RoleText}\nstate {instance.StateText} {instance.DetailText}\n"
        );

    private string Metrics(Instance instance)
    {
        var text = new StringBuilder();
        Gauge(text, "database_process_up", "1 if the postmaster is running.", instance.Process.Alive ? 1 : 0);
        Gauge(text, "database_answers", "1 if the database answers local status queries.", instance.Answers ? 1 : 0);
        Gauge(text, "database_healthy", "1 if the database answers and reports no problem.", instance.Healthy ? 1 : 0);
        Gauge(
            text,
            "database_primary",
            "1 if the database answers and is a primary.",
            instance.Answers && instance.Role == Role.Primary ? 1 : 0
        );
        Gauge(text, "senders", "Standbys that stream from it.", instance.Senders.Count);
        Gauge(text, "timeline", "Its timeline.", instance.Timeline);
        Gauge(text, "uptime_seconds", "Seconds since the database started.", instance.UptimeSeconds);
        Gauge(
            text,
            "received_bytes",
            "Position received or written in the write-ahead log.",
            instance.Role == Role.Primary ? instance.Positions?.Written ?? 0 : instance.Positions?.Received ?? 0
        );
        Gauge(text, "replayed_bytes", "Position replayed.", instance.Positions?.Replayed ?? 0);
        Gauge(text, "fenced", "1 if the instance is fenced: it may not run as a primary.", instance.Fenced ? 1 : 0);
        Gauge(
            text,
            "operation_running",
            "1 while an operation is running.",
            instance.RunningOperation.Length > 0 ? 1 : 0
        );
        Gauge(text, "collection_seconds", "Duration of the last status check.", instance.CollectionMs / 1000.0);
        Gauge(
            text,
            "server_contact_age_seconds",
            "Seconds since the last contact with a manager.",
            contacts.SinceServer.TotalSeconds
        );
        Gauge(
            text,
            "suspended",
            "1 if the write lease expired and the server is suspended.",
            lease.State.IsSuspended ? 1 : 0
        );
        Gauge(text, "lease_witnesses", "Replicas that can renew the write lease.", lease.State.Witnesses.Count);
        Gauge(text, "lease_confirmations", "Replicas that are renewing the write lease.", lease.Confirmations);
        if (instance.Disks.Count > 0)
        {
            Gauge(
                text,
                "disk_free_bytes",
                "Least free space among the data and log file systems.",
                instance.Disks.Min(disk => disk.FreeBytes)
            );
        }
        return text.ToString();
    }

    private static void Gauge(StringBuilder text, string name, string help, double value) =>
        text.Append(
            CultureInfo.InvariantCulture,
            $"# HELP ham4db_agent_{name} {help}\n# TYPE ham4db_agent_{name} gauge\nham4db_agent_{name} {value:0.######}\n"
        );
}
