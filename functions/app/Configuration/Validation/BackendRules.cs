using Ham4Db.Storage;

namespace Ham4Db.Functions.Configuration;

/// <summary>Finds where tables are kept when only the keys of Ham4DB and orchestrator say it.</summary>
/// <param name="values">What is set.</param>
/// <param name="report">Takes errors and remarks.</param>
/// <param name="readClient">Reads user and password of the my.cnf file that a key names.</param>
/// <param name="unreadable">Why a file cannot be read; null if it can.</param>
internal sealed class BackendRules(
    OptionValues values,
    ConfigurationReport report,
    Func<string, string, (string User, string Password)> readClient,
    Func<string, string?> unreadable
)
{
    private const string Host = nameof(Ham4DbOptions.BackendDBHost);
    private const string Local = "127.0.0.1";

    /// <summary>The value for <see cref="Ham4DbOptions.Storage"/>.</summary>
    /// <param name="options">The options; relative paths are resolved already.</param>
    public string Storage(Ham4DbOptions options)
    {
        if (values.IsSet(nameof(options.Storage)) || !NamesServer(options))
        {
            return options.Storage;
        }
        var host = new StoreHost(
            options.BackendDBHost.Length > 0 ? options.BackendDBHost : Local,
            options.BackendDBPort
        );
        var schema = options.BackendDatabase.Length > 0 ? options.BackendDatabase : StoreAddress.DefaultSchema;
        var file = new FileInfo(Path.Combine(options.DataFolder, "fleet.db"));
        if (file is { Exists: true, Length: > 0 })
        {
            Warn(
                options,
                $"The tables are in {file.FullName} and stay there, though the configuration names the MySQL server {host}. To move them: "
                    + $"ham4db storage copy --from {options.DataFolder} --to 'mysql://USER:PASSWORD@{host}/{schema}', then set Storage to that address. To keep them: set Storage to sqlite."
            );
            return options.Storage;
        }

        values.FailBackend(report);
        var (user, password) = Account(options);
        var address = new StoreAddress
        {
            Product = StoreAddress.MySql,
            User = user,
            Password = password,
            Hosts = [host],
            Schema = schema,
            Tls =
                !options.MySQLUseMutualTLS ? StoreTls.Prefer
                : options.MySQLSSLSkipVerify ? StoreTls.Require
                : StoreTls.VerifyFull,
            AuthorityFile = TlsFile(options, nameof(options.MySQLSSLCAFile), options.MySQLSSLCAFile),
            CertificateFile = TlsFile(options, nameof(options.MySQLSSLCertFile), options.MySQLSSLCertFile),
            KeyFile = TlsFile(options, nameof(options.MySQLSSLPrivateKeyFile), options.MySQLSSLPrivateKeyFile),
        };
        report.Inform(
            values.PlaceOf(Host),
            Host,
            $"Tables are kept in the schema {schema} of the MySQL server {host}."
        );
        return Checked(address.ToConnection());
    }

    private string Checked(string connection)
    {
        try
        {
            StoreAddress.Parse(connection);
        }
        catch (FormatException exception)
        {
            report.Fail(values.PlaceOf(Host), Host, $"The keys of the backend are invalid: {exception.Message}");
        }

        return connection;
    }

    private bool NamesServer(Ham4DbOptions options)
    {
        switch (options.BackendDB.ToLowerInvariant())
        {
            case "" when options.BackendDBHost.Length == 0:
                return false;
            case "" or "mysql" or "mariadb":
                if (options.BackendDBUser.Length > 0 || options.MySQLCredentialsConfigFile.Length > 0)
                {
                    return true;
                }
                if (options.BackendDBHost.Length > 0)
                {
                    Warn(
                        options,
                        $"The configuration names a MySQL server for tables and no user there (BackendDBUser, MySQLOrchestratorUser): they are in {options.DataFolder}. Set Storage to sqlite if that is meant."
                    );
                }
                return false;
            case var kind when kind.Contains("sqlite", StringComparison.Ordinal):
                return false;
            default:
                Warn(
                    options,
                    $"BackendDB is \"{options.BackendDB}\", which is not a supported backend: the tables are in {options.DataFolder}. Use mysql or sqlite, or set Storage."
                );
                return false;
        }
    }

    private (string User, string Password) Account(Ham4DbOptions options)
    {
        const string File = nameof(options.MySQLCredentialsConfigFile);
        if (options.MySQLCredentialsConfigFile.Length == 0)
        {
            return (options.BackendDBUser, options.BackendDBPassword);
        }
        if (unreadable(options.MySQLCredentialsConfigFile) is not { } reason)
        {
            return readClient(File, options.MySQLCredentialsConfigFile);
        }
        report.Fail(
            values.PlaceOf(File),
            File,
            $"{File} is \"{options.MySQLCredentialsConfigFile}\"; allowed: a file that can be read: {reason}"
        );
        return ("", "");
    }

    private string? TlsFile(Ham4DbOptions options, string key, string path)
    {
        if (!options.MySQLUseMutualTLS || path.Length == 0)
        {
            return null;
        }
        if (unreadable(path) is { } reason)
        {
            report.Fail(values.PlaceOf(key), key, $"{key} is \"{path}\"; allowed: a file that can be read: {reason}");
        }
        return path;
    }

    private void Warn(Ham4DbOptions options, string text)
    {
        var key = values.IsSet(Host) ? Host : nameof(options.BackendDB);
        report.Warn(values.PlaceOf(key), key, text);
    }
}
