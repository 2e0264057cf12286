using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using Ham4Db.Agent.Commands;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Instances;
using Ham4Db.Agent.Protocol;
using Ham4Db.Agent.Rebuilding;

namespace Ham4Db.Agent.MySql;

/// <summary>Downloads a backup from a <see cref="BackupDonor"/> and prepares it.</summary>
internal sealed class MariaDbBackup(
    DatabaseOptions options,
    MySqlServer server,
    DatabasePrograms programs,
    CommandRunner runner,
    TimeProvider time
) : ICopyMethod
{
    private static readonly string[] PositionFiles = ["mariadb_backup_binlog_info", "xtrabackup_binlog_info"];

    private readonly CopiedEvents _events = new(options, server, runner);

    public async Task CopyAsync(
        ActRequest request,
        string folder,
        IActionProgress progress,
        CancellationToken cancellationToken
    )
    {
        if (request.Rebuild is not { Offer: not null, DonorAgentHost.Length: > 0, DonorAgentPort: > 0 and <= 65535 })
        {
            throw new ActionFailedException(
                "A MariaDB server can be copied only from a MariaDB server that has an agent."
            );
        }
        Folders.CreatePrivate(folder);
        var extract = programs.CommandFor("mbstream", ["-x", "-C", folder], options.BuildTimeout) with
        {
            WriteInput = (input, token) => DownloadAsync(request.Rebuild, input, token),
        };
        await RunAsync(extract, progress, cancellationToken);
        await PrepareAsync(folder, progress, cancellationToken);
    }

    public async Task PrepareAsync(string folder, IActionProgress progress, CancellationToken cancellationToken)
    {
        if (Directory.EnumerateFiles(folder, "*.isl", SearchOption.AllDirectories).Any())
        {
            throw new ActionFailedException(
                "The donor has tables with a DATA DIRECTORY option. Restore a backup and attach the server."
            );
        }
        // The file has to be read first, because some versions rewrite it without the GTID.
        var position = ReadPosition(folder);
        await RunAsync(
            programs.CommandFor("mariadb-backup", ["--prepare", $"--target-dir={folder}"], options.BuildTimeout),
            progress,
            cancellationToken
        );
        await File.WriteAllTextAsync(Path.Combine(folder, PositionFiles[0]), position, cancellationToken);
        await _events.DisableAsync(folder, progress, cancellationToken);
        UpgradeMarker.Write(folder, options.DataFolder);
    }

    // The server started without binary logs.
    public async Task<bool> HasWrittenAsync(CancellationToken cancellationToken) =>
        await server.QueryAsync("SELECT @@global.gtid_binlog_state", cancellationToken) is not [[""]];

    // A replica's exact position is in a table that was copied with the data. A primary's is only in the file.
    public async Task ConfigureAsync(bool isRestored, CancellationToken cancellationToken)
    {
        await _events.EnsureIdleAsync(cancellationToken);
        var logged = ReadPosition(options.DataFolder)
            .Split((char[])['\t', '\n', ' ', ','], StringSplitOptions.RemoveEmptyEntries)
            .Skip(2);
        var applied = (await server.QueryAsync("SELECT @@global.gtid_slave_pos", cancellationToken))[0][0];
        var newest = logged
            .Concat(applied.Split(',', StringSplitOptions.RemoveEmptyEntries))
            .Select(gtid => Array.ConvertAll(gtid.Split('-'), part => ulong.Parse(part, CultureInfo.InvariantCulture)))
            .GroupBy(gtid => gtid[0])
            .Select(domain => string.Join('-', domain.MaxBy(gtid => gtid[2])!));
        await server.QueryAsync(
            $"SET GLOBAL gtid_slave_pos = '{string.Join(',', newest)}'",
            options.ActionTimeout,
            cancellationToken
        );
    }

    private static string ReadPosition(string folder) =>
        File.ReadAllText(
            PositionFiles.Select(name => Path.Combine(folder, name)).FirstOrDefault(File.Exists)
                ?? throw new ActionFailedException("The backup has no binary log position.")
        );

    private async Task DownloadAsync(RebuildTerms terms, Stream destination, CancellationToken cancellationToken)
    {
        var pinned = terms.Offer.CertificateSha256;
        using var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            AllowAutoRedirect = false,
            ConnectTimeout = TimeSpan.FromSeconds(10),
            KeepAlivePingDelay = TimeSpan.FromSeconds(20),
            InitialHttp2StreamWindowSize = 4 << 20,
        };
        // The manager has verified the donor, and vouches for exactly this certificate.
        handler.SslOptions.RemoteCertificateValidationCallback = (_, certificate, _, _) =>
            certificate?.GetCertHashString(HashAlgorithmName.SHA256) == pinned;
        using var client = new HttpClient(handler)
        {
            DefaultRequestVersion = HttpVersion.Version20,
            DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
            Timeout = Timeout.InfiniteTimeSpan,
        };
        client.DefaultRequestHeaders.Authorization = new("Bearer", terms.Offer.Ticket);
        var address = new UriBuilder(
            pinned.Length > 0 ? "https" : "http",
            terms.DonorAgentHost,
            terms.DonorAgentPort,
            BackupDonor.Route
        );
        using var response = await client.GetAsync(
            address.Uri,
            HttpCompletionOption.ResponseHeadersRead,
            cancellationToken
        );
        response.EnsureSuccessStatusCode();
        await using var body = await response.Content.ReadAsStreamAsync(cancellationToken);
        await BulkCopy.RunAsync(body, destination, Timeout.InfiniteTimeSpan, time, cancellationToken);
        var outcome = response.TrailingHeaders.TryGetValues(BackupDonor.Outcome, out var values)
            ? values.First()
            : "the stream ended early";
        if (outcome != "ok")
        {
            throw new IOException($"On the donor, {Uri.UnescapeDataString(outcome)}");
        }
    }

    private async Task RunAsync(Command command, IActionProgress progress, CancellationToken cancellationToken)
    {
        var result = await runner.RunAsync(command with { OnProcess = progress.Works }, cancellationToken);
        if (!result.Succeeded)
        {
            throw new ActionFailedException(Path.GetFileName(command.Program), result);
        }
    }
}
