using Ham4Db.Core.Model;
using Ham4Db.Core.PseudoGtid;
using Ham4Db.Engines.MySql.Sessions;

namespace Ham4Db.Engines.MySql.Tests.Sessions;

public sealed class RelayTailTests
{
    private const string Gtid = "Gtid: SET @@SESSION.GTID_NEXT= '3e11fa47-71ca-11e1-9e33-c80aa9429562:5'";

    [Theory]
    [InlineData(false, false)]
    [InlineData(false, false, "Format_desc: Server ver: 9.7.4", "Previous_gtids: ", "Rotate: relay.000003;pos=4")]
    [InlineData(true, false, Gtid, "Query: BEGIN", "Write_rows: table_id: 1", "Xid: COMMIT /* xid=5 */")]
    [InlineData(
        true,
        false,
        Gtid,
        "Query: BEGIN",
        "Query: INSERT INTO t VALUES (1)",
        "Query: COMMIT",
        "Rotate: relay.000003;pos=4"
    )]
    [InlineData(true, false, Gtid, "Query: CREATE TABLE t (id INT)")]
    [InlineData(
        true,
        false,
        "Gtid: GTID 0-1-5",
        "Query: CREATE TABLE t (id INT)",
        "Gtid: BEGIN GTID 0-1-6",
        "Write_rows_v1: table_id: 1",
        "Xid: COMMIT /* xid=5 */"
    )]
    [InlineData(false, true, Gtid)]
    [InlineData(true, false, Gtid, "Query: BEGIN", Gtid, "Query: CREATE TABLE t (id INT)")]
    [InlineData(false, true, Gtid, "Query: XA START X'61',X'',1", "Query: XA END X'61',X'',1")]
    [InlineData(false, true, Gtid, "Query: BEGIN", "Table_map: table_id: 1")]
    [InlineData(false, true, Gtid, "Query: BEGIN", "Query: INSERT INTO t VALUES (1)", "Query: ROLLBACK TO `a`")]
    [InlineData(false, true, "Gtid: BEGIN GTID 0-1-6", "Query: INSERT INTO t VALUES (1)")]
    [InlineData(
        true,
        true,
        Gtid,
        "Query: BEGIN",
        "Xid: COMMIT /* xid=5 */",
        Gtid,
        "Query: BEGIN",
        "Write_rows: table_id: 1"
    )]
    public void It_tells_whole_transactions_from_one_that_has_only_begun(
        bool hasWhole,
        bool endsHalfway,
        params string[] events
    )
    {
        var tail = new RelayTail();
        foreach (var text in events)
        {
            tail.Add(
                new LogEvent(
                    BinlogCoordinates.None,
                    0,
                    text.Split(": ")[0],
                    text[(text.IndexOf(": ", StringComparison.Ordinal) + 2)..]
                )
            );
        }

        Assert.Equal((hasWhole, endsHalfway), (tail.HasWhole, tail.EndsHalfway));
    }
}
