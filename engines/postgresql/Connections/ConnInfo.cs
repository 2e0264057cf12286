using System.Globalization;
using Ham4Db.Agent.Parsing;
using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.PostgreSql.Slots;

namespace Ham4Db.Engines.PostgreSql.Connections;

/// <summary>
/// A standby's primary_conninfo: libpq's <c>keyword=value</c> list, or its URI. What is not understood is kept as it is, so that a standby that is
/// pointed elsewhere loses none of its settings.
/// </summary>
internal sealed class ConnInfo
{
    /// <summary>Where a standby has been stopped its source's host stands behind this: libpq takes it for a folder of sockets, finds none, and connects to nobody.</summary>
    private const string StoppedPrefix = "/ham4db-stopped/";

    private const int StandardPort = 5432;
    private const string NoPort = "0";

    /// <summary>The server gives a value of its own after this one, so that what stands here changes nothing: notes of ours have their place in it.</summary>
    private const string DefaultName = "fallback_application_name";

    private const string LeftPrefix = "ham4db-left:";
    private const int MostLeft = 5;

    private readonly List<KeyValuePair<string, string>> _settings;

    private ConnInfo(IEnumerable<KeyValuePair<string, string>> settings) => _settings = [.. settings];

    /// <summary>Whether a source is named.</summary>
    public bool HasSource => RawHost.Length > 0 || Get("hostaddr").Length > 0;

    /// <summary>Whether the standby was stopped by <see cref="Stopped"/>.</summary>
    public bool IsStopped => RawHost.StartsWith(StoppedPrefix, StringComparison.Ordinal);

    /// <summary>The account; empty where it is left to the server.</summary>
    public string User => Get("user");

    /// <summary>The password; empty where there is none in the text.</summary>
    public string Password => Get("password");

    /// <summary>The name under which the standby shows itself at its source; empty where it is left to the server.</summary>
    public string ApplicationName => Get("application_name");

    /// <summary>libpq's sslmode; empty where it is left to the library.</summary>
    public string SslMode => Get("sslmode");

    /// <summary>The source, the detached mark included; the first where several are named.</summary>
    public InstanceKey Source
    {
        get
        {
            var host = Get("hostaddr") is { Length: > 0 } address && !IsStopped ? address : RawHost;
            if (IsStopped)
            {
                host = host[StoppedPrefix.Length..];
            }
            var port = int.TryParse(First(Get("port")), NumberStyles.None, CultureInfo.InvariantCulture, out var number)
                ? number
                : StandardPort;
            return new InstanceKey(DatabaseEngine.PostgreSql, First(host), port);
        }
    }

    private string RawHost => Get("host");

    /// <summary>Reads a text; one that is malformed gives what could be read of it.</summary>
    public static ConnInfo Parse(string text) => new(ConnInfoParser.Parse(text));

    /// <summary>Whether these settings name the account's role with a different password.</summary>
    public bool HasOtherPassword(ReplicationCredentials account) =>
        User == account.User && Password.Length > 0 && account.Password.Length > 0 && Password != account.Password;

    /// <summary>Whether the source is a server that pg_stat_wal_receiver shows, by its address or its name.</summary>
    public bool Names(InstanceKey sender) =>
        Source == sender || (Source.Port == sender.Port && First(RawHost) == sender.Host);

    /// <summary>The same settings with <paramref name="sender"/> as the first of several hosts, if it is one of them.</summary>
    public ConnInfo Preferring(InstanceKey? sender)
    {
        // A service file or the server's environment supplies the host.
        if (!HasSource && _settings.Count > 0 && Get("port") != NoPort && sender is { } actual)
        {
            return To(actual);
        }

        var hosts = RawHost.Split(',');
        var ports = Get("port").Split(',');
        var index = Enumerable
            .Range(0, hosts.Length)
            .FirstOrDefault(i => hosts[i] == sender?.Host && PortAt(i) == sender?.Port);
        return index == 0
            ? this
            : MovedToFront("host", index).MovedToFront("port", index).MovedToFront("hostaddr", index);

        int PortAt(int i) =>
            int.TryParse(ports[Math.Min(i, ports.Length - 1)], CultureInfo.InvariantCulture, out var port)
                ? port
                : StandardPort;
    }

    /// <summary>The same settings, towards another source; a stop and a detached mark are lifted.</summary>
    public ConnInfo To(InstanceKey source) =>
        With("host", source.Host).With("port", source.Port.ToString(CultureInfo.InvariantCulture)).Without("hostaddr");

    /// <summary>
    /// The same settings with an account. The server logs them and shows them to monitoring roles, so they get its password
    /// only if the standby is not known to find it elsewhere.
    /// </summary>
    public ConnInfo As(ReplicationCredentials account)
    {
        if (account.PassFile.Length > 0)
        {
            return With("user", account.User).With("passfile", account.PassFile).Without("password");
        }

        var needsNone = User == account.User && Password.Length == 0;
        return needsNone ? this : With("user", account.User).With("password", account.Password);
    }

    /// <summary>The same settings, connecting to nobody until <see cref="Started"/>.</summary>
    public ConnInfo Stopped() => IsStopped || !HasSource ? this : WithHost(StoppedPrefix + Source.Host);

    /// <summary>
    /// The same settings without a source, which a promoted server keeps for its next time as a standby. libpq rejects
    /// port 0, so it does not fall back to the local socket.
    /// </summary>
    public ConnInfo WithoutSource() =>
        _settings.Count > 0 ? Without("host").Without("hostaddr").Without(DefaultName).With("port", NoPort) : this;

    /// <summary>The same settings, connecting again.</summary>
    public ConnInfo Started() => IsStopped ? WithHost(Source.Host) : this;

    /// <summary>The same settings with the detached mark: a socket folder as well, so that nobody is followed.</summary>
    public ConnInfo Detached() => Source.IsDetached ? this : WithHost(InstanceKey.DetachedPrefix + Source.Host);

    /// <summary>The same settings without the detached mark.</summary>
    public ConnInfo Reattached() =>
        Source is { IsDetached: true, Host: var host } ? WithHost(host[InstanceKey.DetachedPrefix.Length..]) : this;

    /// <summary>Sources that may have a slot of the standby, the latest first. The present one is listed if its slot began ahead of the standby.</summary>
    public IReadOnlyList<LeftSource> Left =>
        Get(DefaultName) is var note && note.IndexOf(LeftPrefix, StringComparison.Ordinal) is >= 0 and var at
            ? [.. note[(at + LeftPrefix.Length)..].Split(',').Select(LeftSource.Parse).OfType<LeftSource>()]
            : [];

    /// <summary>The same settings with another note of the sources that the standby has left.</summary>
    public ConnInfo Leaving(IEnumerable<LeftSource> sources) =>
        string.Join(',', sources.Take(MostLeft)) is { Length: > 0 } list
            ? With(DefaultName, LeftPrefix + list)
            : Without(DefaultName);

    /// <summary>Another text that means the same.</summary>
    public ConnInfo Touched() =>
        Get(DefaultName) switch
        {
            "" => With(DefaultName, "walreceiver"),
            "walreceiver" => Without(DefaultName),
            ['.', .. var rest] => With(DefaultName, rest),
            var note => With(DefaultName, "." + note),
        };

    /// <summary>The same settings with one of them changed; an empty value leaves it as it is.</summary>
    public ConnInfo With(string name, string value)
    {
        if (value.Length == 0)
        {
            return this;
        }
        var at = _settings.FindIndex(s => s.Key == name);
        List<KeyValuePair<string, string>> settings = [.. _settings];
        if (at < 0)
        {
            settings.Add(KeyValuePair.Create(name, value));
        }
        else
        {
            settings[at] = KeyValuePair.Create(name, value);
        }
        return new ConnInfo(settings);
    }

    /// <summary>libpq's <c>keyword='value'</c> list.</summary>
    public override string ToString() =>
        string.Join(
            ' ',
            _settings.Select(s =>
                $"{s.Key}='{s.Value.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("'", "\\'", StringComparison.Ordinal)}'"
            )
        );

    private ConnInfo MovedToFront(string name, int index)
    {
        var values = Get(name).Split(',');
        return index < values.Length
            ? With(name, string.Join(',', values.Where((_, i) => i != index).Prepend(values[index])))
            : this;
    }

    /// <summary>Only an agent may let a standby acknowledge a term's commits, because a manager's change can arrive late.</summary>
    public ConnInfo WithoutTermName() =>
        ApplicationName.Split('_') is ["ham4db", [>= '0' and <= '9', ..], _, ..] ? Without("application_name") : this;

    private ConnInfo Without(string name) => new(_settings.Where(s => s.Key != name));

    // Of several hosts only the first is kept: the others would be connected to in its place.
    private ConnInfo WithHost(string host) =>
        With("host", host).With("port", Source.Port.ToString(CultureInfo.InvariantCulture)).Without("hostaddr");

    private string Get(string name) => _settings.LastOrDefault(s => s.Key == name).Value ?? "";

    private static string First(string list) => list.Split(',')[0];
}
