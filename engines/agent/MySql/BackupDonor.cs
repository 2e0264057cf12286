using System.Collections.Concurrent;
using System.Security.Cryptography;
using System.Text;
using Ham4Db.Agent.Access;
using Ham4Db.Agent.Commands;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;
using Ham4Db.Agent.Rebuilding;

namespace Ham4Db.Agent.MySql;

/// <summary>
/// Streams mariadb-backup to another agent. A manager obtains a ticket for one download and passes it on, so agents need no
/// credentials for each other.
/// </summary>
internal sealed class BackupDonor(
    AgentOptions options,
    MySqlServer server,
    DatabasePrograms programs,
    CommandRunner runner,
    TimeProvider time,
    OwnCertificate certificate
)
{
    public const string Route = "/backup";

    /// <summary>The trailer that ends a download: "ok", or why the backup failed.</summary>
    public const string Outcome = "backup-outcome";

    // The backup sends its last files while it blocks commits, so a target that hangs must not hold it.
    private static readonly TimeSpan LongestStall = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan TicketLifetime = TimeSpan.FromMinutes(2);

    private readonly ConcurrentDictionary<string, long> _tickets = new(StringComparer.Ordinal);

    public BackupOffer Offer()
    {
        foreach (var expired in _tickets.Where(entry => time.GetElapsedTime(entry.Value) > TicketLifetime))
        {
            _tickets.TryRemove(expired);
        }
        var ticket = RandomNumberGenerator.GetHexString(64);
        _tickets[Hash($"Bearer {ticket}")] = time.GetTimestamp();
        var fingerprint = certificate.Files?.Current.TargetCertificate.GetCertHashString(HashAlgorithmName.SHA256);
        return new() { Ticket = ticket, CertificateSha256 = fingerprint ?? "" };
    }

    public async Task ServeAsync(HttpContext context)
    {
        var isKnown = _tickets.TryRemove(Hash(context.Request.Headers.Authorization.ToString()), out var issued);
        if (!isKnown || time.GetElapsedTime(issued) > TicketLifetime)
        {
            context.Response.StatusCode = StatusCodes.Status401Unauthorized;
            return;
        }
        var database = options.Database;
        var scratch = Path.Combine(options.StateFolder, "backup");
        Folders.CreatePrivate(scratch);
        string[] arguments =
        [
            "--backup",
            "--stream=xbstream",
            "--host=localhost",
            $"--socket={database.MySql.Socket}",
            $"--user={server.User}",
            $"--datadir={database.DataFolder}",
            $"--target-dir={scratch}",
        ];
        var backup = programs.CommandFor("mariadb-backup", arguments, database.BuildTimeout) with
        {
            Variables = [new("MYSQL_PWD", database.MySql.Password)],
            ReadOutput = (output, token) => BulkCopy.RunAsync(output, context.Response.Body, LongestStall, time, token),
        };
        await context.Response.StartAsync(context.RequestAborted);
        var result = await runner.RunAsync(backup, context.RequestAborted);
        var reason = result.Tail[Math.Max(0, result.Tail.Length - 240)..];
        context.Response.AppendTrailer(
            Outcome,
            result.Succeeded ? "ok" : Uri.EscapeDataString($"mariadb-backup: {reason}")
        );
    }

    private static string Hash(string text) => Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(text)));
}
