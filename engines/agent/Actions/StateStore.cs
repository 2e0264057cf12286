using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Google.Protobuf;
using Ham4Db.Agent.Drills;
using Ham4Db.Agent.Elections;
using Ham4Db.Agent.Fencing;
using Ham4Db.Agent.PostgreSql;

namespace Ham4Db.Agent.Actions;

/// <summary>Files that are either as they were or as they shall be, whenever the agent or the host ends.</summary>
internal class StateStore
{
    public const string VoterName = "voter.json";

    private const int MostOperations = 500;
    private const int TestBytes = 4096;
    private const string PauseName = "pause.json";
    private readonly string _operations;
    private readonly string _state;
    private readonly string _lease;
    private readonly string _term;
    private readonly string _drill;
    private readonly string _pause;
    private readonly string _voter;
    private readonly string _test;
    private readonly string[] _reserved;
    private readonly DiskReserve _reserve;
    private readonly Lock _testing = new();

    public StateStore(string folder)
    {
        const UnixFileMode Own = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
        _operations = Path.Combine(folder, "operations");
        _state = Path.Combine(folder, "state.json");
        _lease = Path.Combine(folder, "lease.json");
        _term = Path.Combine(folder, "term.json");
        _drill = Path.Combine(folder, "drill.json");
        _pause = Path.Combine(folder, PauseName);
        _voter = Path.Combine(folder, VoterName);
        _test = Path.Combine(folder, ".write-test");
        _reserved = [_state, _lease, _term, _drill, _pause, _voter];
        _reserve = new(folder, _reserved.Length);
        if (!Directory.Exists(folder))
        {
            Directory.CreateDirectory(folder, Own);
        }
        Directory.CreateDirectory(_operations, Own);
    }

    /// <summary>The agent must be restarted afterward.</summary>
    public static void DeletePause(string folder)
    {
        if (Directory.Exists(folder))
        {
            File.Delete(Path.Combine(folder, PauseName));
        }
    }

    /// <exception cref="InvalidDataException">The file cannot be read: an agent that forgot its epoch must not begin at 0.</exception>
    public StoredState LoadState() => Load(_state, new(0, null, null), StoredJson.Default.StoredState);

    public StoredLease LoadLease() => Load(_lease, new([]), StoredJson.Default.StoredLease);

    public StoredTerm LoadTerm() => Load(_term, new("", 0, 0, []), StoredJson.Default.StoredTerm);

    public StoredDrill LoadDrill() => Load(_drill, new("", "", 0, IsUndone: true), StoredJson.Default.StoredDrill);

    public StoredPause LoadPause() => Load(_pause, new(0, IsActive: false, ""), StoredJson.Default.StoredPause);

    /// <exception cref="InvalidDataException">The file cannot be read, and its promises must not be forgotten.</exception>
    public StoredVoter? LoadVoter() =>
        !File.Exists(_voter) ? null
        : Load(_voter, null!, StoredJson.Default.StoredVoter) is { Format: <= StoredVoter.CurrentFormat } voter ? voter
        : throw new InvalidDataException($"{_voter} was written by a later release. Upgrade the agent.");

    public void SaveVoter(StoredVoter voter) => Write(_voter, voter, StoredJson.Default.StoredVoter);

    public void SavePause(StoredPause pause) => Write(_pause, pause, StoredJson.Default.StoredPause);

    public void SaveDrill(StoredDrill drill) => Write(_drill, drill, StoredJson.Default.StoredDrill);

    public void SaveTerm(StoredTerm term) => Write(_term, term, StoredJson.Default.StoredTerm);

    public void SaveLease(StoredLease lease) => Write(_lease, lease, StoredJson.Default.StoredLease);

    public void SaveState(StoredState state) => Write(_state, state, StoredJson.Default.StoredState);

    /// <summary>Whether a small file can be written, and the reserve for a full disk is complete.</summary>
    public bool TryWrite()
    {
        try
        {
            lock (_testing)
            {
                Replace(_test, new byte[TestBytes]);
                File.Delete(_test);
                _reserve.Refill();
                return true;
            }
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    public StoredOperation? LoadOperation(string id) =>
        PathOf(id) is var path && File.Exists(path) ? ReadOperation(path) : null;

    public void SaveOperation(string id, StoredOperation operation) =>
        Write(PathOf(id), operation, StoredJson.Default.StoredOperation);

    /// <summary>All, the oldest first.</summary>
    public IEnumerable<StoredOperation> LoadOperations() =>
        new DirectoryInfo(_operations)
            .EnumerateFiles("*.json")
            .OrderBy(file => file.LastWriteTimeUtc)
            .Select(file => ReadOperation(file.FullName))
            .OfType<StoredOperation>();

    /// <summary>The records that cannot be read. Their operations count as unknown, and every action can be repeated.</summary>
    public IEnumerable<string> FindDamagedOperations() =>
        Directory.EnumerateFiles(_operations, "*.json").Where(path => ReadOperation(path) is null);

    /// <summary>Forgets the oldest beyond a number that no caller comes back to.</summary>
    /// <param name="expendable">The IDs of the operations to forget first.</param>
    public void Trim(IEnumerable<string> expendable)
    {
        var files = new DirectoryInfo(_operations).GetFiles("*.json");
        if (files.Length <= MostOperations)
        {
            return;
        }

        var names = expendable.Select(id => Path.GetFileName(PathOf(id))).ToHashSet(StringComparer.Ordinal);
        foreach (
            var file in files
                .OrderBy(file => names.Contains(file.Name))
                .ThenByDescending(file => file.LastWriteTimeUtc)
                .Skip(MostOperations)
        )
        {
            file.Delete();
        }
    }

    /// <summary>Replaces a file durably. The simulator overrides it to fill the disk.</summary>
    protected virtual void Replace(string path, byte[] content)
    {
        try
        {
            DurableFile.Write(path, content);
        }
        catch (IOException) when (_reserved.Contains(path))
        {
            var isReplaced = _reserve.TryReplace(path, content);
            if (!isReplaced)
            {
                throw;
            }
        }
    }

    // An id is chosen by a caller: it names no path.
    private string PathOf(string id) =>
        Path.Combine(
            _operations,
            Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(id)))[..32] + ".json"
        );

    private static StoredOperation? ReadOperation(string path)
    {
        try
        {
            var stored = JsonSerializer.Deserialize(File.ReadAllBytes(path), StoredJson.Default.StoredOperation);
            _ = Protocol.Operation.Parser.ParseJson(stored?.Operation ?? "");
            return stored;
        }
        catch (Exception e) when (e is JsonException or InvalidJsonException or InvalidProtocolBufferException)
        {
            return null;
        }
    }

    private static T Load<T>(string path, T initial, JsonTypeInfo<T> type)
    {
        if (!File.Exists(path))
        {
            return initial;
        }
        try
        {
            return JsonSerializer.Deserialize(File.ReadAllBytes(path), type)
                ?? throw new InvalidDataException($"{path} is empty.");
        }
        catch (JsonException e)
        {
            throw new InvalidDataException(
                $"{path} cannot be read: {e.Message} Remove it only when no manager acts on this instance.",
                e
            );
        }
    }

    private void Write<T>(string path, T value, JsonTypeInfo<T> type) =>
        Replace(path, JsonSerializer.SerializeToUtf8Bytes(value, type));
}
