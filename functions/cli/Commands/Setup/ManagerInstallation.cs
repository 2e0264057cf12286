using System.CommandLine;
using System.Diagnostics;
using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.RegularExpressions;
using Ham4Db.Cli.Client;
using Ham4Db.Engines.Shared.Joining;
using Ham4Db.Functions.Configuration;

namespace Ham4Db.Cli.Commands.Setup;

/// <summary>The files and the service of a manager that was installed from the package.</summary>
internal static partial class ManagerInstallation
{
    public const string Unit = "ham4db.service";
    public const string Account = "ham4db";
    public const string AuthorityFolder = "/etc/ham4db/authority";
    public const string ConfigurationFile = "/etc/ham4db/ham4db.conf.json";
    public const string DataFolder = "/var/lib/ham4db";
    public const string StorageVariable = "Ham4Db__Storage";
    public const string UrlVariable = "Ham4Db__HTTPAdvertise";
    public const string Owner = $"root:{Account}";
    public const int Port = 3000;

    private const string VariablesFile = "/etc/ham4db/ham4db.env";
    private const string Sample = "/usr/share/ham4db/ham4db.conf.json";
    private const string LineOfEarlierSample = "  \"RecoveryPeriodBlockSeconds\": 3600,\n";

    private static readonly TimeSpan StartTimeout = TimeSpan.FromSeconds(90);

    public static Uri LocalUrl => new($"https://localhost:{Port}");

    [GeneratedRegex("""(?<="admin"\s*:\s*")sha256:[0-9a-f]{64}""", RegexOptions.None, matchTimeoutMilliseconds: 1000)]
    private static partial Regex AdminHash { get; }

    public static Option<string> AddressOption() =>
        new("--address")
        {
            Description = "The name or IP address by which other hosts reach this one. Default: its host name.",
            HelpName = "name",
        };

    /// <exception cref="CliException">It is no host name.</exception>
    public static string NameOf(string? given)
    {
        var name = (given ?? Dns.GetHostName()).ToLowerInvariant();
        return Uri.CheckHostName(name) != UriHostNameType.Unknown
            ? name
            : throw new CliException(
                ExitCodes.Usage,
                $"'{name}' is not a host name or an IP address. Give --address without a port."
            );
    }

    /// <summary>The given name, or else that of an earlier run, or else the host's.</summary>
    /// <exception cref="JoinException">The earlier name is another host's.</exception>
    public static async Task<string> ChooseNameAsync(string? given)
    {
        if (given is not null || await ReadVariableAsync(UrlVariable) is not { } earlier)
        {
            return NameOf(given);
        }

        var name = NameOf(new Uri(earlier).IdnHost);
        await OwnName.EnsureAsync(name);
        return name;
    }

    /// <exception cref="JoinException">This host cannot be set up by command.</exception>
    public static void EnsurePackaged(string command)
    {
        SystemSetup.EnsureRootAndSystemd(command);
        if (!File.Exists(Sample))
        {
            throw new JoinException($"'{command}' needs the package ham4db, which brings the service and its account.");
        }
    }

    /// <summary>Whether an operator has written the configuration, which is then never replaced.</summary>
    public static async Task<bool> IsConfiguredByHandAsync() =>
        await SystemSetup.ReadAsync(ConfigurationFile) is { } text
        && text.Replace(LineOfEarlierSample, "", StringComparison.Ordinal) != await SystemSetup.ReadAsync(Sample)
        && !text.Contains(AuthorityFolder, StringComparison.Ordinal);

    /// <summary>Replaces the package's sample. A configuration from an earlier run stays, because it may have been edited.</summary>
    /// <returns>Whether it has changed.</returns>
    public static async Task<bool> AdoptConfigurationAsync(string? text) =>
        text?.Contains(AuthorityFolder, StringComparison.Ordinal) == true
        && (await SystemSetup.ReadAsync(ConfigurationFile))?.Contains(AuthorityFolder, StringComparison.Ordinal) != true
        && await SystemSetup.WriteAsync(ConfigurationFile, text, SystemSetup.ForGroup, Owner);

    public static async Task<string?> ReadVariableAsync(string name) =>
        EnvironmentFile.Parse(await SystemSetup.ReadAsync(VariablesFile) ?? "").GetValueOrDefault(name);

    /// <returns>Whether it has changed.</returns>
    public static async Task<bool> SetVariableAsync(string name, string value)
    {
        if (await ReadVariableAsync(name) == value)
        {
            return false;
        }

        var others = (await SystemSetup.ReadAsync(VariablesFile) ?? "")
            .TrimEnd()
            .Split('\n')
            .Where(line => !line.StartsWith($"{name}=", StringComparison.Ordinal));
        var quoted = value.Replace("'", "%27", StringComparison.Ordinal).Replace("\n", "%0A", StringComparison.Ordinal);
        return await SystemSetup.WriteAsync(
            VariablesFile,
            string.Join('\n', [.. others, $"{name}='{quoted}'", ""]),
            SystemSetup.Private
        );
    }

    /// <summary>Completes the configuration, starts the service, and waits for it.</summary>
    /// <param name="keys">The keys in its directory.</param>
    /// <param name="name">The host's name; null to keep that of an earlier run.</param>
    /// <param name="others">The URLs of the other managers; null to keep those of an earlier run.</param>
    /// <param name="isChanged">The caller has changed a setting.</param>
    /// <param name="cancellationToken">Gives up.</param>
    /// <returns>This manager's URL, and whether anything has changed.</returns>
    public static async Task<(Uri Url, bool IsChanged)> StartAsync(
        KeyRing keys,
        string? name,
        IEnumerable<string>? others,
        bool isChanged,
        CancellationToken cancellationToken
    )
    {
        var url = (name is null ? await ReadVariableAsync(UrlVariable) : null)
            ?? new UriBuilder(Uri.UriSchemeHttps, NameOf(name), Port).Uri.AbsoluteUri.TrimEnd('/');
        isChanged |= await SetVariableAsync(UrlVariable, url);
        isChanged |= await AdoptConfigurationAsync(Configuration(keys));
        isChanged |= await AdmitTokenAsync(keys);
        var local = $"https://localhost:{Port}";
        var client = new ClientSettings(
            string.Join(' ', (others ?? ReadKnownManagers()).Except([url, local]).Prepend(local)),
            keys.AdminToken,
            keys.Trusted
        );
        if (isChanged || !File.Exists(ClientSettings.SystemFile))
        {
            await SystemSetup.WriteAsync(ClientSettings.SystemFile, client.ToJson(), SystemSetup.Private);
        }

        await SystemSetup.StartAsync(Unit, restarts: isChanged);
        await AwaitReadyAsync(keys, cancellationToken);
        return (new(url), isChanged);
    }

    public static async Task AwaitReadyAsync(KeyRing keys, CancellationToken cancellationToken)
    {
        using var client = new JoinClient(LocalUrl, keys.Trusted);
        var url = await ReadVariableAsync(UrlVariable);
        var waited = Stopwatch.StartNew();
        var problem = "It does not list itself among the managers.";
        while (waited.Elapsed < StartTimeout)
        {
            try
            {
                var managers = JoinClient.TextsOf(
                    (await client.SendAsync("join", body: null, cancellationToken))["managers"]
                );
                if (url is null || managers.Contains(url))
                {
                    return;
                }
            }
            catch (JoinException exception)
            {
                problem = exception.Message;
            }

            await Task.Delay(TimeSpan.FromMilliseconds(250), cancellationToken);
        }

        throw new JoinException($"The manager has not started. See 'journalctl -u ham4db'. {problem}");
    }

    /// <summary>Whether the configuration has the hash of the administrator's token where a command can replace it.</summary>
    public static async Task<bool> HasAdminHashAsync() =>
        AdminHash.IsMatch(await SystemSetup.ReadAsync(ConfigurationFile) ?? "");

    public static string TokenHash(KeyRing keys) =>
        $"sha256:{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(keys.AdminToken)))}";

    private static string[] ReadKnownManagers() =>
        File.Exists(ClientSettings.SystemFile) ? ClientSettings.Read(ClientSettings.SystemFile).Api.Split(' ') : [];

    // Until a command has replaced the token, a hash that the operator has changed stays.
    private static async Task<bool> AdmitTokenAsync(KeyRing keys) =>
        keys is not { Next: null, TokenSalt: "" }
        && await SystemSetup.ReadAsync(ConfigurationFile) is { } text
        && await SystemSetup.WriteAsync(
            ConfigurationFile,
            AdminHash.Replace(text, TokenHash(keys)),
            SystemSetup.ForGroup,
            Owner
        );

    private static string Configuration(KeyRing keys) =>
        $$"""
            {
              // Written by "ham4db init". Give every manager the same file. What differs between them is in ham4db.env.
              "ListenAddress": ":{{Port}}",
              "AuthorityFolder": "{{AuthorityFolder}}",
              "AuthenticationMethod": "token",
              "AccessTokens": { "admin": "{{TokenHash(keys)}}" },
              "AccessRoles": { "token:admin": "admin" },
              "RecoverMasterClusterFilters": ["*"],
            }

            """;
}
