namespace Ham4Db.Functions.Publishing;

/// <summary>A store outside, such as Consul, in which applications find primaries.</summary>
internal interface IKeyValueTarget
{
    /// <summary>Its name, by which is remembered what it was given.</summary>
    string Name { get; }

    /// <summary>Reads the fence of a key.</summary>
    /// <exception cref="PublishException">It cannot be read; the message says why, without secrets.</exception>
    Task<PublishedEpoch> ReadFenceAsync(string fenceKey, CancellationToken cancellationToken);

    /// <summary>Reads the value of any key; null if the key does not exist.</summary>
    /// <exception cref="PublishException">The key cannot be read.</exception>
    async Task<string?> ReadAsync(string key, CancellationToken cancellationToken)
    {
        var found = await ReadFenceAsync(key, cancellationToken);
        return found == PublishedEpoch.None ? null : found.Text;
    }

    /// <summary>Writes the pairs and the fence together, if the fence is as it was seen.</summary>
    /// <returns>False when somebody else wrote since.</returns>
    /// <exception cref="PublishException">It is not known whether it was written; the message says why, without secrets.</exception>
    Task<bool> TryWriteAsync(
        string fenceKey,
        PublishedEpoch seen,
        long epoch,
        IReadOnlyList<KeyValuePair<string, string>> pairs,
        CancellationToken cancellationToken
    );
}
