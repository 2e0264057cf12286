using Ham4Db.Topologies.PostgreSql;

namespace Ham4Db.Topologies.OpenGauss;

/// <summary>Real openGauss servers of an installation, on loopback. All have one port: without gs_om nobody could tell a manager that of a neighbour.</summary>
internal sealed class RealCluster : IAsyncDisposable
{
    private readonly PostgreSqlInstallation _installation;
    private readonly PostgreSqlTopologyOptions _options;
    private readonly string _home;
    private readonly Janitor _janitor;

    public RealCluster(string home, string account, PostgreSqlTopologyOptions options)
    {
        (_home, _options) = (home, options);
        _installation = new(9, Path.Combine(home, "bin"), Path.Combine(home, "lib"), account);
        Folder = DataFolder.Create(options.Folder);
        _janitor = new Janitor(Folder, PostgreSqlTopology.KillServers);
        var port = FreePorts.Choose(inARow: 6);
        Nodes =
        [
            .. options.Layout.SourceOf.Select(
                (source, index) =>
                    new RealNode(
                        _installation,
                        index,
                        Folder,
                        port,
                        source switch
                        {
                            < 0 => "primary",
                            0 => "standby",
                            _ => "cascade_standby",
                        }
                    )
            ),
        ];
    }

    public string Folder { get; }

    public IReadOnlyList<PostgreSqlNode> Nodes { get; }

    private string Run => Path.Combine(Folder, "og/run");

    /// <summary>Returns when every standby has the table <c>writes</c>.</summary>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        WritePrograms();
        await PostgreSqlTemplate.OwnAsync(Folder, _installation, cancellationToken);
        var template = await EnsureTemplateAsync(cancellationToken);
        await Task.WhenAll(Nodes.Select(node => PrepareAsync(node, template, cancellationToken)));
        await Task.WhenAll(Nodes.Select(node => node.StartAsync(cancellationToken)));
        await AskAsync(
            Nodes[0],
            $"CREATE ROLE {PostgreSqlAccounts.ManagerUser} LOGIN SYSADMIN PASSWORD '{RealNode.Password}'; CREATE TABLE writes (id bigint PRIMARY KEY, token text)",
            cancellationToken
        );
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(TimeSpan.FromMinutes(1));
        foreach (var node in Nodes.Skip(1))
        {
            while ((await AskAsync(node, "SELECT 1 FROM pg_class WHERE relname = 'writes'", limit.Token)).Length == 0)
            {
                await Task.Delay(200, limit.Token);
            }
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in Nodes)
        {
            node.Kill();
        }
        await _janitor.DisposeAsync();
    }

    private Task<string> AskAsync(PostgreSqlNode node, string sql, CancellationToken cancellationToken) =>
        Shell.RunAsync(
            Path.Combine(Folder, "og/gsql"),
            ["-XAt", "-h", node.SocketFolder, "-p", $"{node.Port}", "-d", "postgres", "-c", sql],
            cancellationToken
        );

    private void WritePrograms()
    {
        Write(
            "run",
            $"""
            program=$1
            shift
            cd {Folder}
            exec {string.Join(
                ' ',
                _installation.AsUser
            )} HOME={Folder} GAUSSHOME={_home} PGUSER={Environment.UserName} PATH={_installation.BinFolder}:/usr/bin:/bin "$program" "$@"
            """
        );
        Write(
            "gs_ctl",
            $$"""
            top={{Folder}} verb=$1 folder=${3%/*} role= before=
            for word; do [ "$before" != -M ] || role=$word; before=$word; done
            . "$top/og/faults.sh"
            exec {{Run}} gs_ctl "$@"
            """
        );
        Write(
            "gsql",
            $"""
            [ "$1" != --version ] || [ ! -f {Folder}/og/release ] || exec echo "gsql ($(cat {Folder}/og/release) build 00000000)"
            LD_LIBRARY_PATH={_installation.LibraryPath} exec {_installation.BinFolder}/gsql "$@"
            """
        );
        foreach (var program in new[] { "gs_guc", "pg_controldata" })
        {
            Write(program, $"exec {Run} {program} \"$@\"");
        }
    }

    private void Write(string program, string script)
    {
        var path = Path.Combine(Folder, "og", program);
        File.WriteAllText(path, $"#!/bin/sh\n{script}\n");
        File.SetUnixFileMode(path, (UnixFileMode)0b111_101_101);
    }

    private async Task<string> EnsureTemplateAsync(CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(ServerBinaries.CacheFolder);
        var template = Path.Combine(
            ServerBinaries.CacheFolder,
            $"data-opengauss-{File.GetLastWriteTimeUtc(Path.Combine(_installation.BinFolder, "gaussdb")).Ticks}"
        );
        using var _ = await FileLock.TakeAsync(template + ".lock", cancellationToken);
        if (Directory.Exists(template))
        {
            return template;
        }
        var work = Path.Combine(Folder, "template");
        await Shell.RunAsync(
            Run,
            [
                "gs_initdb",
                "-D",
                work,
                "--nodename=dn",
                "-U",
                Environment.UserName,
                "-w",
                RealNode.Password,
                "-E",
                "UTF8",
                "--locale=C",
            ],
            cancellationToken
        );
        await Shell.RunAsync("cp", ["-aT", "--sparse=always", work, template + ".work"], cancellationToken);
        Directory.Move(template + ".work", template);
        return template;
    }

    private async Task PrepareAsync(PostgreSqlNode node, string template, CancellationToken cancellationToken)
    {
        Directory.CreateDirectory(node.SocketFolder);
        await PostgreSqlTemplate.CopyToAsync(template, node.DataFolder, cancellationToken);
        var channels = Nodes
            .Where(other => other != node)
            .Select(
                (other, index) =>
                    $"replconninfo{index + 1} = 'localhost={node.Host} localport={node.Port + 1} localheartbeatport={node.Port + 5} remotehost={other.Host} remoteport={other.Port + 1} remoteheartbeatport={other.Port + 5}'"
            );
        string[] settings =
        [
            $"listen_addresses = '{node.Host}'",
            $"port = {node.Port}",
            $"application_name = '{node.Name}'",
            // Standbys copy this setting, so it must be the same words everywhere.
            "unix_socket_directory = '../s'",
            $"synchronous_standby_names = '{_options.SynchronousStandbyNames}'",
            "wal_level = hot_standby",
            "hot_standby = on",
            "max_wal_senders = 8",
            // MD5 alone, the only password that Npgsql can give openGauss.
            "password_encryption_type = 0",
            "shared_buffers = 32MB",
            "cstore_buffers = 16MB",
            "max_connections = 50",
            .. channels,
            .. _options.ExtraSettings,
        ];
        // openGauss's programs want each key once.
        var (file, keys) = (Path.Combine(node.DataFolder, "postgresql.conf"), settings.Select(KeyOf).ToHashSet());
        await File.WriteAllLinesAsync(
            file,
            [
                .. (await File.ReadAllLinesAsync(file, cancellationToken)).Where(line => !keys.Contains(KeyOf(line))),
                .. settings,
            ],
            cancellationToken
        );
        await File.WriteAllTextAsync(
            Path.Combine(node.DataFolder, "pg_hba.conf"),
            $"local all all trust\nhost all {PostgreSqlAccounts.ManagerUser} 127.0.0.0/8 md5\nhost all all 127.0.0.0/8 trust\n",
            cancellationToken
        );
        await PostgreSqlTemplate.OwnAsync(node.Folder, _installation, cancellationToken);
    }

    private static string KeyOf(string line) => line.TrimStart('#').Split('=')[0].Trim();
}
