namespace Ham4Db.Functions.Work;

/// <summary>A router that asks to join.</summary>
/// <param name="Token">The join token.</param>
/// <param name="Cluster">The name of the cluster that it is to serve.</param>
/// <param name="Router">Its entry, not yet checked.</param>
/// <param name="VirtualIp">Its virtual IP; empty for none, and null to keep the present one.</param>
internal sealed record RouterRequest(string? Token, string Cluster, JoinedRouter Router, string? VirtualIp);
