using Ham4Db.Core.Model;
using Ham4Db.Core.Ports;

namespace Ham4Db.Engines.MySql.Connections;

/// <summary>A change may take minutes. One on a server that has hung since would take as long: it is given up when the server answers nobody else either.</summary>
internal sealed class LifeSigns(ConnectionOpener opener, InstanceKey key)
{
    private const int MostSilences = 2;
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(3);

    /// <summary>Waits for an answer for as long as its server lives.</summary>
    /// <exception cref="InstanceUnreachableException">It does not any more, or the question's own bound was reached.</exception>
    public async Task<T> WhileAliveAsync<T>(Func<CancellationToken, Task<T>> ask, CancellationToken cancellationToken)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        var answer = ask(ending.Token);
        for (
            var silences = 0;
            silences < MostSilences;
            silences = await AnswersAsync(cancellationToken) ? 0 : silences + 1
        )
        {
            if (await Task.WhenAny(answer, Task.Delay(Interval, ending.Token)) == answer)
            {
                return await answer;
            }
        }
        await ending.CancelAsync();
        try
        {
            return await answer;
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            throw new InstanceUnreachableException(new(ProbeFailureKind.Timeout, $"{key} has stopped responding"));
        }
    }

    // One that refuses us, or has no connection left, lives.
    private async Task<bool> AnswersAsync(CancellationToken cancellationToken)
    {
        try
        {
            using var connection = await opener.OpenAsync(key, Timeout, cancellationToken);
            await connection.QueryAsync("SELECT 1", Timeout, cancellationToken);
            return true;
        }
        catch (InstanceUnreachableException exception)
        {
            return exception.Failure.Kind
                is not (ProbeFailureKind.Timeout or ProbeFailureKind.Refused or ProbeFailureKind.Disconnected);
        }
    }
}
