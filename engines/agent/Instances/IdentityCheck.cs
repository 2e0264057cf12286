using System.Net;
using Ham4Db.Agent.Actions;
using Ham4Db.Agent.Configuration;
using Ham4Db.Agent.Protocol;
using Ham4Db.Agent.Rebuilding;

namespace Ham4Db.Agent.Instances;

/// <summary>
/// Checks that Database:DataFolder belongs to the server that a manager means. Only what the server itself has reported
/// counts for that. A port can be equal by accident, so it only ever counts against it.
/// </summary>
internal sealed class IdentityCheck(
    AgentOptions options,
    IDatabase database,
    IDataReplacement data,
    OperationDesk desk,
    ServerProcess server
)
{
    private string Folder => options.Database.DataFolder;

    /// <exception cref="ActionFailedException">The directory may hold the data of another server.</exception>
    public async Task EnsureAsync(MemberIdentity? member, CancellationToken cancellationToken)
    {
        if (await FindProblemAsync(member, cancellationToken) is { } problem)
        {
            throw new ActionFailedException($"{problem} Nothing was changed.");
        }
    }

    /// <summary>Why the directory may hold the data of another server; null if it is the member's, or is empty.</summary>
    /// <param name="member">Null or empty for a new server, and from a caller that predates this check.</param>
    /// <param name="cancellationToken">Gives up.</param>
    public async Task<string?> FindProblemAsync(MemberIdentity? member, CancellationToken cancellationToken)
    {
        if (HasNothingToLose())
        {
            return null;
        }

        // The original protocol never needed Database:Port to be set.
        var isPortMeant = member is not null;
        member ??= new();
        var process = server.Read().Process;
        var own = await database.IdentifyAsync(cancellationToken);
        var reason = ComparePath(member)
            ?? CompareProcess(member, own, process.Alive)
            ?? CompareIdentifier(member, own);

        // A manager knows openGauss only through this agent, so its word proves less there.
        if (member.DataFolder.Length == 0 || options.Database.Engine == Engine.Opengauss)
        {
            reason ??= isPortMeant ? ComparePort(own) : null;
            reason ??= CompareListener(member, process);
        }

        return reason is null
            ? null
            : $"{Folder} may hold the data of another server: {reason}. Correct the agent's Database:DataFolder, or empty the directory if its data is not needed.";
    }

    /// <summary>Compares the agent's server with a running one. Any value can be equal by accident, so all are compared.</summary>
    /// <returns>The first difference, and whether the agent's server has answered every question.</returns>
    public async Task<(string? Difference, bool IsComplete)> CompareAsync(
        NamedServer named,
        CancellationToken cancellationToken
    )
    {
        var process = server.Read().Process;
        if (!process.Alive)
        {
            return ($"that server responds, but no server runs in {Folder}", false);
        }

        // A path alone proves nothing, because the server can have other mounts than the agent.
        var holder =
            named.DataFolder is { Length: > 0 } folder && folder != Folder ? server.ReadIn(folder).Process : process;
        if (holder.Pid > 0 && process.Pid > 0 && holder.Pid != process.Pid)
        {
            return ($"that server runs in {named.DataFolder}, and another one runs in {Folder}", false);
        }

        var own = await database.IdentifyAsync(cancellationToken);
        var difference = named switch
        {
            { Identifier.Length: > 0 }
                when own.Identifier.Length > 0
                    && !own.Identifier.Equals(named.Identifier, StringComparison.OrdinalIgnoreCase) =>
                $"that server's identifier is {named.Identifier}, but {Folder} has {own.Identifier}",
            { ServerNumber: > 0 } when own.ServerNumber > 0 && own.ServerNumber != named.ServerNumber =>
                $"that server's server_id is {named.ServerNumber}, but the agent's server has {own.ServerNumber}",
            { StartedAtUnixMicroseconds: { } started }
                when own.StartedAtUnixMicroseconds is { } ownStart && ownStart != started =>
                "the two servers started at different times",
            _ => null,
        };
        return (difference, own.StartedAtUnixMicroseconds is not null && named.StartedAtUnixMicroseconds is not null);
    }

    // The copies of a cluster share its identifier, so only the process tells a running server from them.
    private static string? CompareProcess(MemberIdentity member, DataIdentity own, bool isRunning) =>
        member switch
        {
            { IsRunning: false } => null,
            _ when !isRunning => "the server responds, but no server runs in that directory",
            { HasStartedAtUnixUs: false } => null,
            _ when own.StartedAtUnixMicroseconds is null =>
                "the server in that directory does not respond to the agent",
            _ when own.StartedAtUnixMicroseconds != member.StartedAtUnixUs =>
                "the server in that directory started at another time",
            _ => null,
        };

    private static string Resolve(string path)
    {
        var full = Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
        if (Path.GetDirectoryName(full) is not { } parent)
        {
            return full;
        }

        var entry = new DirectoryInfo(Path.Combine(Resolve(parent), Path.GetFileName(full)));
        return entry is { Exists: true, LinkTarget: not null }
            ? Resolve(entry.ResolveLinkTarget(returnFinalTarget: true)!.FullName)
            : entry.FullName;
    }

    // A new MySQL installation is never empty, and has to run to be cloned.
    private bool HasNothingToLose() =>
        options.Database.Engine == Engine.Mysql
            ? !data.Inspect().HoldsData
            : Folders.Entries(Folder).All(path => Path.GetFileName(path) == "lost+found");

    private string? ComparePath(MemberIdentity member) =>
        member.DataFolder.Length == 0 || Resolve(member.DataFolder) == Resolve(Folder)
            ? null
            : $"the server has reported {member.DataFolder} as its data directory";

    private string? CompareIdentifier(MemberIdentity member, DataIdentity own)
    {
        // An unfinished build, which has passed this check, can leave the donor's identifier or none.
        if (member.Identifier.Length == 0 || desk.State.HalfBuiltBy is not null)
        {
            return null;
        }

        // The path vouches for a directory that is too damaged to tell.
        if (own.Identifier.Length == 0)
        {
            return member.DataFolder.Length == 0 && data.Inspect().HoldsData ? "its identifier cannot be read" : null;
        }

        return own.Identifier.Equals(member.Identifier, StringComparison.OrdinalIgnoreCase)
            ? null
            : $"its identifier is {own.Identifier}, but the server's is {member.Identifier}";
    }

    private string? ComparePort(DataIdentity own) =>
        own.Port is { } port && port != options.Database.Port && desk.State.HalfBuiltBy is null
            ? $"its server uses port {port}, not {options.Database.Port}"
            : null;

    private string? CompareListener(MemberIdentity member, DatabaseProcess process)
    {
        var port = options.Database.Port;
        var host = member.Host.Length > 0 ? member.Host : options.AdvertisedAddress;
        var address = IPAddress.TryParse(host, out var parsed) ? parsed : null;
        var all = Listener.At(port);
        var reached = all.FindAll(listener => address is null || listener.Accepts(address));
        if (!process.Alive)
        {
            return reached.Count > 0 ? $"a server listens on port {port}, but none runs in that directory" : null;
        }

        // Several servers on one host can share a port. None may have the member's address if that is translated, which it cannot be for openGauss.
        var own = all.FindAll(listener => listener.BelongsTo(process.Pid));
        var isExact = reached.Count > 0 || (options.Database.Engine == Engine.Opengauss && member.Host.Length > 0);
        return isExact && own.Count > 0 && !own.Intersect(reached).Any()
            ? $"its server does not listen on {host}:{port}"
            : null;
    }
}
