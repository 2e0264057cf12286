using System.Globalization;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Publishing;

/// <summary>A row of <c>show servers state</c>.</summary>
internal sealed record HAProxyServer(string Backend, string Name, string Address, string Fqdn, int Port, int AdminState)
{
    private const int ForcedMaintenance = 0x01;
    private const int ForcedDrain = 0x08;

    /// <summary>The member of the cluster that it stands for; null if it is none.</summary>
    public InstanceKey? Member { get; init; }

    /// <summary>Its operational state is "stopped", because of maintenance or a failed health check.</summary>
    public bool IsStopped { get; init; }

    public bool HasZeroWeight { get; init; }

    /// <summary>Its counters; null if HAProxy has not shown them.</summary>
    public ConnectCounts? Counts { get; init; }

    public bool HasSessions { get; init; }

    /// <summary>Why it gets no connections even when it is enabled; null if no reason is known.</summary>
    public string? Fault =>
        this switch
        {
            { HasZeroWeight: true } => $"server {Path} has weight 0",
            { IsStopped: true, IsDisabled: false } => $"server {Path} is down",
            _ => null,
        };

    public string Path => $"{Backend}/{Name}";

    public bool IsDisabled => (AdminState & ForcedMaintenance) != 0;

    public bool IsDraining => (AdminState & ForcedDrain) != 0;

    public static List<HAProxyServer> Parse(string backend, string answer)
    {
        var lines = answer.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        if (lines is not ["1", ['#', ' ', .. var header], .. var rows])
        {
            throw new RouterException($"backend {backend} cannot be read: {lines.FirstOrDefault() ?? "no answer"}");
        }

        var columns = header.Split(' ');
        return
        [
            .. rows.Select(row => columns.Zip(row.Split(' ')).ToDictionary())
                .Select(row => new HAProxyServer(
                    backend,
                    row["srv_name"],
                    row["srv_addr"],
                    row["srv_fqdn"],
                    int.Parse(row["srv_port"], CultureInfo.InvariantCulture),
                    int.Parse(row["srv_admin_state"], CultureInfo.InvariantCulture)
                )
                {
                    IsStopped = row["srv_op_state"] == "0",
                    HasZeroWeight = row["srv_uweight"] == "0",
                })
                .Where(server => RouterText.IsPlain(server.Name)),
        ];
    }

    /// <summary>Gives a backend's servers their counters from the CSV of <c>show stat</c>.</summary>
    public static List<HAProxyServer> WithCounts(List<HAProxyServer> servers, string? answer)
    {
        if (answer?.Split('\n', StringSplitOptions.RemoveEmptyEntries) is not [['#', ' ', .. var header], .. var lines])
        {
            return servers;
        }

        var columns = header.Split(',');
        var rows = lines
            .Select(line => columns.Zip(line.Split(',')).ToLookup(cell => cell.First, cell => cell.Second))
            .ToList();
        return servers.ConvertAll(server =>
            rows.Find(row => row["svname"].Contains(server.Name)) is { } row
                ? server with
                {
                    Counts = new(Read(row["econ"]), Read(row["bout"])),
                    HasSessions = Read(row["scur"]) > 0,
                }
                : server
        );

        static long Read(IEnumerable<string> cell) =>
            long.TryParse(cell.FirstOrDefault(), CultureInfo.InvariantCulture, out var count) ? count : 0;
    }

    public bool IsNamed(InstanceKey key) =>
        string.Equals(Name, key.ToString(), StringComparison.OrdinalIgnoreCase)
        || (Port == key.Port && new[] { Address, Fqdn, Name }.Contains(key.Host, StringComparer.OrdinalIgnoreCase));
}
