namespace Ham4Db.Functions.Configuration;

/// <summary>Checks the settings of hooks and key-value stores.</summary>
internal sealed class IntegrationRules(OptionValues values, ConfigurationReport report)
{
    public void Check(Ham4DbOptions options)
    {
        foreach (var key in OptionKey.All.Where(key => key.Rule.Command && !options.RunProcessHooks))
        {
            if (key.Get(options) is IReadOnlyList<string> commands && !commands.All(string.IsNullOrWhiteSpace))
            {
                report.Warn(
                    values.PlaceOf(key.Name),
                    key.Name,
                    $"{key.Name} has no effect: hooks run only if RunProcessHooks is true."
                );
            }
        }

        if (ZooKeeperAddress.Parse(options.ZkAddress) is null)
        {
            Fail(
                nameof(options.ZkAddress),
                $"ZkAddress is \"{options.ZkAddress}\"; allowed: host or host:port, separated by commas."
            );
        }

        CheckTls("Consul", ClientTls.OfConsul(options), [options.ConsulAddress]);
        CheckTls("Etcd", ClientTls.OfEtcd(options), options.EtcdAddresses);
    }

    private void CheckTls(string store, ClientTls tls, IReadOnlyList<string> addresses)
    {
        var key = store + (tls.CAFile.Length > 0 ? "CAFile" : "CertFile");
        if (tls.FindProblem() is { } problem)
        {
            Fail(key, $"{store}CAFile, {store}CertFile and {store}KeyFile cannot be used: {problem}");
        }

        if (tls.IsSet && addresses.Any(address => address.StartsWith("http://", StringComparison.OrdinalIgnoreCase)))
        {
            Fail(key, $"{key} is set, and an address begins with http://; allowed: https://, or host:port.");
        }
    }

    private void Fail(string key, string text) => report.Fail(values.PlaceOf(key), key, text);
}
