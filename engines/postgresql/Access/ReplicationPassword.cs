using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;
using Ham4Db.Engines.PostgreSql.Connections;

namespace Ham4Db.Engines.PostgreSql.Access;

/// <summary>A standby keeps streaming after its role's password was changed, and fails at its next connection.</summary>
internal sealed class ReplicationPassword(ConnectionOpener opener, PostgreSqlEngineOptions options)
{
    /// <summary>The settings with the configured password, if the source accepts that one and refuses theirs.</summary>
    public async Task<ConnInfo> RenewAsync(ConnInfo settings, CancellationToken cancellationToken)
    {
        var account = options.ReplicationAccount();
        if (!settings.HasOtherPassword(account))
        {
            return settings;
        }

        var failures = await Task.WhenAll(
            LogInAsync(settings.Source, new(settings.User, settings.Password), cancellationToken),
            LogInAsync(settings.Source, account, cancellationToken)
        );
        return failures is [ProbeFailureKind.AccessDenied, null]
            ? settings.With("password", account.Password)
            : settings;
    }

    /// <returns>Why the login failed; null if it succeeded.</returns>
    private async Task<ProbeFailureKind?> LogInAsync(
        InstanceKey source,
        ReplicationCredentials account,
        CancellationToken cancellationToken
    )
    {
        try
        {
            var access = new PostgreSqlAccessCheck(opener, options);
            await access.LogInAsReplicaAsync(source, account, options.ConnectTimeout, cancellationToken);
            return null;
        }
        catch (InstanceUnreachableException exception)
        {
            return exception.Failure.Kind;
        }
    }
}
