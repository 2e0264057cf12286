/*
 * Self-fencing of an asynchronous primary. With `agents=1`, this process runs instead of those in failover.pml.
 *
 * Each manager and replica is a voter that can renew the primary's write lease. Any answer can be lost, and one at a
 * time can be late, which covers every partition, including one-way cuts. Manager 0 runs the failover. Manager 1 does
 * not know of it: either it has a store of its own, or manager 0 has lost the shared one (`shared_store`). With
 * `both_know`, it does.
 *
 *   G1_one_writer   The primary accepts no writes once a successor is promoted.
 *   G9_keeps_going  A primary that half of its replicas confirm is not suspended, whatever the managers do.
 *
 * The model assumes that the agent keeps running and that its witnesses do not change. Stopped receivers stay stopped
 * until the promotion. With `replica_restarts`, a restart may then start one again, as it does on MySQL and MariaDB.
 */

#define TERM 2
#define VOTERS 6 /* Two managers, then up to four replicas. */
#define CURRENT(v) (left[v] > 0)
#define CONFIRMATIONS (CURRENT(2) + CURRENT(3) + CURRENT(4) + CURRENT(5))
#define STOPPED (HAS(stopped, 2) + HAS(stopped, 3) + HAS(stopped, 4) + HAS(stopped, 5))
#define KNOWS(v) ((v) == 0 || ((v) == 1 && both_know))
#define IS_HEARD(v) (HAS(restarted, v) && (!lease_same_process || !suspended || CURRENT(0) || CURRENT(1)))
#define RENEWS(v) (KNOWS(v) -> !failingOver || !lease_withheld : !HAS(stopped, v) || IS_HEARD(v) || !lease_asks_replicas)

#define BY_REPLICAS (lease_by_replicas && (lease_needs_half -> 2 * CONFIRMATIONS >= lease_replicas : CONFIRMATIONS > 0))
#define BY_MANAGERS (lease_all_managers -> CURRENT(0) && CURRENT(1) : CURRENT(0) || CURRENT(1))
#define BY_STORE (shared_store && CURRENT(1) && 2 * (CONFIRMATIONS + 1) >= lease_replicas + 1)

hidden byte G9_keeps_going, each;

inline enforce() {
    allowed = BY_REPLICAS || BY_MANAGERS || BY_STORE || !self_fencing;
    REACHED(reach_resume, suspended && allowed);
    suspended = !allowed;
    voter = 0;
    CHECK(G1_one_writer, suspended || !promoted);
    CHECK(G9_keeps_going, !suspended || 2 * CONFIRMATIONS < lease_replicas)
}

proctype Lease() {
    byte left[VOTERS]; /* The ticks for which each voter's latest answer still counts. */
    byte stopped, restarted, waited, voter;
    byte late = VOTERS, lateLeft;
    bool failingOver, promoted, suspended;

    do
    :: atomic {
        if :: voter = 0 :: voter = 1 :: voter = 2 :: voter = 3 :: voter = 4 :: voter = 5 fi;
        if
        :: voter < 2 + lease_replicas && RENEWS(voter) ->
            if
            :: left[voter] = TERM; printf("the agent hears from voter %d\n", voter)
            :: late == VOTERS -> late = voter; lateLeft = TERM; printf("the answer of voter %d is delayed\n", voter)
            fi
        :: voter >= 2 && voter < 2 + lease_replicas && failingOver && waited == 0 ->
            stopped = stopped | ONLY(voter);
            printf("manager 0 stops the receiver of voter %d\n", voter)
        :: replica_restarts && promoted && HAS(stopped, voter) ->
            restarted = restarted | ONLY(voter);
            printf("the server of voter %d restarts\n", voter)
        :: else
        fi;
        enforce()
    }
    :: d_step {
        late != VOTERS ->
        printf("the delayed answer arrives\n");
        left[late] = (lease_from_request -> lateLeft : TERM);
        late = VOTERS; lateLeft = 0;
        enforce()
    }
    :: d_step {
        printf("a tick passes\n");
        for (each : 0 .. VOTERS - 1) { left[each] = left[each] - CURRENT(each) }
        lateLeft = lateLeft - (lateLeft > 0);
        /* A manager without the shared store needs a majority of all members. */
        waited = waited + (waited < TERM && 2 * STOPPED > lease_replicas + shared_store);
        enforce()
    }
    /* A revocation can arrive at any time. It replaces the wait only if the receivers were stopped before. */
    :: d_step {
        printf("the agent gives up the lease\n");
        for (each : 0 .. VOTERS - 1) { left[each] = 0 }
        lateLeft = (lease_revokes_late -> 0 : lateLeft);
        waited = (2 * STOPPED > lease_replicas + shared_store -> TERM : waited);
        enforce()
    }
    :: d_step { !failingOver -> failingOver = true; printf("manager 0 begins a failover\n") }
    :: d_step {
        failingOver && !promoted ->
        printf("manager 0 undoes its failover\n");
        failingOver = false; stopped = 0; waited = 0
    }
    :: d_step {
        !promoted && waited >= (lease_waited_out -> TERM : TERM - 1) ->
        printf("manager 0 promotes a replica\n");
        promoted = true;
        REACHED(reach_failover, true);
        enforce()
    }
    od
}
