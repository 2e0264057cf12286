using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Work;
using Microsoft.AspNetCore.Http;

namespace Ham4Db.Functions.Api;

/// <summary>The tokens of joined hosts. Each is good only for reports about its own host.</summary>
internal sealed class HostAuthenticator(Ham4DbOptions options) : IAuthenticator
{
    public string Challenge => Credentials.BearerChallenge;

    /// <summary>The host that has made a request; null for any other caller.</summary>
    public static JoinedHost? HostOf(HttpContext context) => context.Features.Get<Authentication>()?.Identity?.Host;

    /// <exception cref="OperationException">A joined host reports for another server.</exception>
    public static void EnsureOwn(HttpContext context, AgentReport report)
    {
        var reported = (report.Address.ToLowerInvariant(), report.Port, report.Engine, report.AgentPort);
        if (HostOf(context) is { } host && reported != (host.Name, host.Port, host.Key.Engine, HostJoining.AgentPort))
        {
            throw OperationException.Refused(
                $"This token is good only for the server {host.Key}. Run 'ham4db-agent join' on each host."
            );
        }
    }

    public ValueTask<Authentication?> AuthenticateAsync(HttpContext context)
    {
        // The host's name is in front of its token. Only hashes are compared, so the time reveals nothing.
        if (
            !Credentials.TryGetBearer(context.Request, out var token)
            || token.Split('/') is not [var name, _]
            || options.Stored.FindHost(name) is not { } host
        )
        {
            return default;
        }

        var outcome = host switch
        {
            // An agent leaves its elections when it reads "was removed".
            { RemovedAt: not null } => Authentication.Refused(
                $"{host.Name} was removed. It can join again with a new token."
            ),
            _ when host.TokenHash != HostJoining.Hash(token) => null,
            _ => new(
                new CallerIdentity(
                    $"host:{host.Name}",
                    AuthenticationMethods.Token,
                    RoleGrant.Everywhere(AccessRole.Agent)
                )
                {
                    Host = host,
                }
            ),
        };
        return ValueTask.FromResult(outcome);
    }
}
