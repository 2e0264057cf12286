using System.Globalization;
using Ham4Db.Functions.Configuration;
using Ham4Db.Functions.Work;
using static Ham4Db.Functions.Api.LegacyRoute;

namespace Ham4Db.Functions.Api;

/// <summary>Calls about what was found and when.</summary>
internal sealed class DetectionCalls(DetectionHistory detections, Ham4DbOptions options, TimeProvider time)
    : ILegacyRoutes
{
    public IEnumerable<LegacyRoute> Routes =>
        [
            Read("audit-failure-detection/{page?}", ListAsync),
            Read("audit-failure-detection/id/{id}", GetAsync),
            Read("audit-failure-detection/alias/{alias}/{page?}", ListAsync),
            Read("replication-analysis-changelog", ChangelogAsync),
        ];

    public async Task<LegacyAnswer> ListAsync(LegacyCall call) =>
        Answer(await detections.ListAsync(call["alias"], call.Page, LegacyEndpoints.PageSize, call.Cancellation));

    public async Task<LegacyAnswer> GetAsync(LegacyCall call) =>
        long.TryParse(call["id"], NumberStyles.None, CultureInfo.InvariantCulture, out var id)
            ? Answer(await detections.FindAsync(id, call.Cancellation))
            : throw OperationException.Invalid(
                $"Invalid detection id: {call["id"]}; use an id from /api/audit-failure-detection."
            );

    public async Task<LegacyAnswer> ChangelogAsync(LegacyCall call) =>
        LegacyAnswer.Raw(
            (await detections.ChangesAsync(call.Engine, call.Cancellation)).Select(DetectionMapper.Map).ToList()
        );

    private LegacyAnswer Answer(IEnumerable<RelatedDetection> found)
    {
        var now = time.GetUtcNow();
        return LegacyAnswer.Raw(found.Select(detection => DetectionMapper.Map(detection, options, now)).ToList());
    }
}
