using System.Net;

namespace Ham4Db.Functions.Configuration;

/// <summary>Validates the settings of routers.</summary>
internal sealed class RouterOptionRules(OptionValues values, ConfigurationReport report)
{
    private const string Plain = "letters, digits and -_.:";
    private const int MaxSocketPath = 107;

    public void Check(Ham4DbOptions options)
    {
        foreach (var admin in options.ProxySQLAdmins)
        {
            Check(nameof(options.ProxySQLAdmins), admin);
        }

        foreach (var admin in options.HAProxyAdmins)
        {
            Check(nameof(options.HAProxyAdmins), admin);
        }

        foreach (var admin in options.PgBouncerAdmins)
        {
            Check(nameof(options.PgBouncerAdmins), admin);
        }

        CheckUnique(
            nameof(options.HAProxyAdmins),
            options.HAProxyAdmins.SelectMany(admin =>
                new[] { (admin.Address, admin.WriterBackend), (admin.Address, admin.ReaderBackend) }
            )
        );
        CheckUnique(
            nameof(options.PgBouncerAdmins),
            options.PgBouncerAdmins.SelectMany(admin =>
                admin
                    .Databases.Append(admin.ConfigFile.Length > 0 ? "ConfigFile" : "")
                    .Select(name => (admin.Address, name))
            )
        );

        var listen = options.HAProxyAgentCheckAddress;
        var isValid = listen.Length == 0 || (IPEndPoint.TryParse(listen, out var endpoint) && endpoint.Port > 0);
        Require(
            isValid,
            nameof(options.HAProxyAgentCheckAddress),
            $"\"{listen}\" is not valid; allowed: an IP address and a port, such as 10.0.0.9:3001."
        );
    }

    private void Check(string key, ProxySqlAdmin admin)
    {
        Require(
            RouterText.TryParseAddress(admin.Address, RouterText.ProxySqlPort, out _),
            key,
            $"an item has the Address \"{admin.Address}\"; allowed: host or host:port."
        );
        Require(
            admin.User.Length > 0,
            key,
            $"{admin.Address} has no User; allowed: an account of its admin_credentials."
        );
        CheckFilters(key, admin.Address, admin.Clusters);
        Require(
            admin.WriterHostgroup >= 0 && admin.ReaderHostgroup >= 0 && admin.WriterHostgroup != admin.ReaderHostgroup,
            key,
            $"{admin.Address} has the WriterHostgroup {admin.WriterHostgroup} and the ReaderHostgroup {admin.ReaderHostgroup}; allowed: two numbers from 0."
        );
    }

    private void Check(string key, HAProxyAdmin admin)
    {
        CheckCommon(key, admin);
        Require(
            RouterText.IsPlain(admin.WriterBackend),
            key,
            $"{admin.Address} has no valid WriterBackend; allowed: {Plain}"
        );
        Require(
            admin.ReaderBackend.Length == 0 || RouterText.IsPlain(admin.ReaderBackend),
            key,
            $"{admin.Address} has no valid ReaderBackend; allowed: {Plain}"
        );
    }

    private void Check(string key, PgBouncerAdmin admin)
    {
        CheckCommon(key, admin);
        Require(admin.User.Length > 0, key, $"{admin.Address} has no User; allowed: one of its admin_users.");
        Require(
            admin.Databases.Count > 0 && admin.Databases.All(RouterText.IsPlain),
            key,
            $"{admin.Address} has no valid Databases; allowed: names of {Plain}"
        );
        var isTemplate =
            admin.ConfigFile.Contains("{host}", StringComparison.Ordinal)
            || admin.ConfigFile.Contains("{port}", StringComparison.Ordinal);
        Require(
            admin.DatabasesFile.Length > 0 ? admin.ConfigFile.Length == 0 : isTemplate,
            key,
            $"{admin.Address} needs either a ConfigFile with {{host}} or {{port}}, or a DatabasesFile."
        );
    }

    private void CheckCommon(string key, RouterAdmin admin)
    {
        var isAddress = admin.Address.StartsWith('/')
            ? admin.Address.Length <= MaxSocketPath
            : RouterText.TryParseAddress(admin.Address, 0, out _);
        Require(
            isAddress,
            key,
            $"an item has the Address \"{admin.Address}\"; allowed: host:port, or the path of a Unix socket."
        );
        CheckFilters(key, admin.Address, admin.Clusters);
        Require(
            admin.CertFile.Length == 0 || admin.CAFile.Length > 0,
            key,
            $"{admin.Address} has a CertFile and no CAFile."
        );
        foreach (var file in new[] { admin.CAFile, admin.CertFile })
        {
            Require(file.Length == 0 || File.Exists(file), key, $"{file} does not exist.");
        }
    }

    private void CheckFilters(string key, string address, IReadOnlyList<string> filters)
    {
        Require(filters.Count > 0, key, $"{address} has no Clusters; allowed: filters that choose its cluster.");
        foreach (var filter in filters)
        {
            var isValid =
                !string.IsNullOrEmpty(filter)
                && (ClusterFilters.PatternOf(filter) is not { } pattern || Patterns.TryCompile(pattern, out _, out _));
            Require(
                isValid,
                key,
                $"{address} has \"{filter}\" among its Clusters; allowed: a name, alias=, alias~= with a regular expression, *, or a regular expression."
            );
        }
    }

    private void CheckUnique(string key, IEnumerable<(string Address, string Name)> uses)
    {
        foreach (var (use, count) in uses.Where(use => !string.IsNullOrEmpty(use.Name)).CountBy(use => use))
        {
            Require(count == 1, key, $"{use.Address} has {use.Name} {count} times; allowed: once.");
        }
    }

    private void Require(bool isValid, string key, string problem)
    {
        if (!isValid)
        {
            report.Fail(values.PlaceOf(key), key, $"{key}: {problem}");
        }
    }
}
