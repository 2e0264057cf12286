using Ham4Db.Functions.Configuration;

namespace Ham4Db.Functions.Publishing;

/// <summary>The stores outside that are configured now.</summary>
internal sealed class KeyValueTargets(Ham4DbOptions options, TimeProvider time, ILogger<KeyValueTargets> logger)
    : IDisposable
{
    private static readonly TimeSpan DatacentresHold = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan DatacentresRetry = TimeSpan.FromSeconds(10);

    private readonly HttpJson _consulHttp = new(() => ClientTls.OfConsul(options));
    private readonly HttpJson _etcdHttp = new(() => ClientTls.OfEtcd(options));
    private readonly ZooKeeperTarget _zooKeeper = new(options);
    private IReadOnlyList<string> _datacentres = [""];
    private DateTimeOffset _datacentresUntil;
    private (string Key, EtcdTarget Target)? _etcd;

    /// <summary>Whether there are any.</summary>
    public bool AreConfigured => AreConfiguredIn(options);

    public static bool AreConfiguredIn(Ham4DbOptions options) =>
        options.ConsulAddress.Length > 0 || options.EtcdAddresses.Count > 0 || options.ZkAddress.Length > 0;

    /// <summary>All of them.</summary>
    public async Task<IReadOnlyList<IKeyValueTarget>> ListAsync(CancellationToken cancellationToken)
    {
        var targets = new List<IKeyValueTarget>();
        if (options.EtcdAddresses.Count > 0)
        {
            targets.Add(Etcd());
        }
        if (options.ZkAddress.Length > 0)
        {
            targets.Add(_zooKeeper);
        }
        if (options.ConsulAddress.Length == 0)
        {
            return targets;
        }
        var address = Address(
            options.ConsulAddress,
            ClientTls.OfConsul(options).IsSet ? Uri.UriSchemeHttps : options.ConsulScheme
        );
        if (!options.ConsulCrossDataCenterDistribution)
        {
            return [.. targets, new ConsulTarget(_consulHttp, address, options.ConsulAclToken, "")];
        }
        return
        [
            .. targets,
            .. (await DatacentresAsync(address, cancellationToken)).Select(dc => new ConsulTarget(
                _consulHttp,
                address,
                options.ConsulAclToken,
                dc
            )),
        ];
    }

    /// <summary>An address of the configuration: with a scheme, or host and port.</summary>
    public static Uri Address(string text, string scheme) =>
        new(text.Contains("://", StringComparison.Ordinal) ? text : $"{scheme}://{text}");

    public void Dispose()
    {
        _consulHttp.Dispose();
        _etcdHttp.Dispose();
        _zooKeeper.Dispose();
    }

    // It keeps the token that it logged in with.
    private EtcdTarget Etcd()
    {
        var scheme = ClientTls.OfEtcd(options).IsSet ? Uri.UriSchemeHttps : Uri.UriSchemeHttp;
        var key = string.Join('\n', [scheme, .. options.EtcdAddresses, options.EtcdUser, options.EtcdPassword]);
        if (_etcd is not { } known || known.Key != key)
        {
            _etcd = known = (
                key,
                new EtcdTarget(
                    _etcdHttp,
                    [.. options.EtcdAddresses.Select(address => Address(address, scheme))],
                    options.EtcdUser,
                    options.EtcdPassword
                )
            );
        }
        return known.Target;
    }

    private async Task<IReadOnlyList<string>> DatacentresAsync(Uri address, CancellationToken cancellationToken)
    {
        var now = time.GetSteadyNow();
        if (now < _datacentresUntil)
        {
            return _datacentres;
        }

        // While Consul hangs, only one caller waits for it.
        _datacentresUntil = now + DatacentresRetry;
        try
        {
            _datacentres = await ConsulTarget.DatacentresAsync(
                _consulHttp,
                address,
                options.ConsulAclToken,
                cancellationToken
            );
            _datacentresUntil = now + DatacentresHold;
        }
        catch (PublishException exception)
        {
            // The other stores and the known datacenters must still be written.
            PublishLog.Failed(logger, "consul", exception.Message);
            _datacentresUntil = now + DatacentresRetry;
        }

        return _datacentres;
    }
}
