/*
 * The failover protocol: three servers, two managers and one store. See docs/contributing/model.md.
 *
 * Server 0 starts as the primary. Servers crash, managers crash or stall, one manager loses the store, requests arrive
 * late, and an operator interferes. The network is partitioned anew before every step of a manager, so the search
 * covers every sequence of partitions without keeping the network in the state.
 *
 * A replica is counted unless the primary reported it gone or an operator downtimed it. The invariants:
 *
 *   G1_no_minority      A manager that reaches only a minority of the counted members never replaces the primary. Nor
 *                       does any manager replace a primary that still streams to a counted replica.
 *   G1_no_overruling    No manager replaces a primary that another manager on the same store reaches.
 *   G1_reported         If two servers can acknowledge writes, one of them is reported as not fenced.
 *   G1_one_writer       Under the policy `require`, a replaced primary cannot acknowledge writes while another server
 *                       is writable. This is stronger than "two never acknowledge", which three servers with
 *                       synchronous replication would satisfy trivially: only one writer can have the one replica.
 *   G1_stays_replaced   A replaced primary is not accepted again while its successor is still a primary, unless an
 *                       operator gave it the role back. This is checked only while the managers share the store.
 *   G4_working_primary  No fence hits the only writer while a counted replica follows it, unless a recovery is
 *                       replacing that writer. A manager's own fence is held to the replicas that it reaches, unless
 *                       `count_unreached` is set.
 *
 * The assumptions:
 *
 *   - There are no transactions, clocks or chained replicas, and no failover on an agent's report of a dead primary.
 *   - Only server 2 can be uncounted, and it stays so for the whole run.
 *   - A probe is a snapshot, and a veto is current. Between recoveries, a probe and its fence or rejoin are one step.
 *     So are an epoch check and its change, except that a recovery's fence and promotion can arrive late.
 *   - A manager that reaches a server can withdraw every pending fence on it, including those of other managers.
 *   - With `leased`, a silent primary is suspended before the promotion and stays so, which lease.pml checks.
 *   - Servers restart read-only, and a crash drops the requests that were on their way.
 *   - The store is atomic. A manager that loses it does not return, so merging a copy is not modeled.
 *   - The store is restored only while the cluster is healthy. An operator fails back only while no recovery is open.
 *
 * A set of servers is a bit mask, also in counterexamples: set 5 is servers 0 and 2.
 * Each d_step is one indivisible action; anything can happen between two of them.
 */

#define SAFEGUARD(name) SETTING(name, 1)
#define SETTING(name, preset) hidden byte name;
#include "switches.pml"

#define NONE 3
#define ALL 7
#define ONLY(s) (1 << (s))
#define OTHERS(s) (ALL & ~ONLY(s))
#define HAS(set, s) (((set) >> (s)) & 1)
#define SIZE(set) (HAS(set, 0) + HAS(set, 1) + HAS(set, 2))

/* Asserts through a named variable, so that the verifier prints the name of the invariant. */
#define CHECK(name, condition) name = (condition); assert(name)
hidden byte G1_no_minority, G1_no_overruling, G1_reported, G1_one_writer, G1_stays_replaced, G4_working_primary;

/* A run that sets a goal fails as soon as it gets there, which proves that the goal is reachable. */
#define REACHED(goal, condition) assert(!(goal && (condition)))

/* ---------------------------------------------------------------- Servers */

byte running = ALL;
byte writable = ONLY(0);
byte source[3] = { NONE, 0, 0 };
byte receiverOn = OTHERS(0);
byte lateFence;     /* A request to become read-only is on its way to these servers. */
byte latePromotion; /* A request to become the primary is on its way to these servers. */

#define REPLICAS(s) ((source[0] == (s)) | (source[1] == (s)) << 1 | (source[2] == (s)) << 2)
#define FOLLOWERS(s) (REPLICAS(s) & receiverOn & running)
#define CAN_ACKNOWLEDGE(s) (HAS(writable, s) && (!synchronous || FOLLOWERS(s) != 0))
#define ACKNOWLEDGING (CAN_ACKNOWLEDGE(0) | CAN_ACKNOWLEDGE(1) << 1 | CAN_ACKNOWLEDGE(2) << 2)

/*
 * With `one_uncounted`, server 2 has left the count: the primary reported it gone, or an operator downtimed it. It may
 * nevertheless be back and replicating at any time. It is also the only replica that a failover can leave behind with
 * its receiver running, because the gate needs every other one.
 */
#define COUNTED (one_uncounted -> OTHERS(2) : ALL)

/* ---------------------------------------------------------------- Store and managers */

typedef Record {
    byte primary;
    byte demoted;
    byte reported;          /* Servers that operators are told may still take writes. */
    byte epochOwner = NONE; /* The manager with the newest epoch. Epochs are only compared, so this replaces them. */
    bool open;              /* A recovery has fenced the primary and stopped receivers, and has not ended. */
    byte candidate = NONE;  /* The server that was asked to become the primary, while the outcome is unknown. */
}

Record record[2]; /* The shared store, and the copy that manager 1 works on after it has lost the store. */
bool detached;

mtype = { Idle, Unlocked, Locked, Fenced, Failover, Switchover, Reopen };

typedef Recovery {
    mtype phase = Idle;
    mtype kind;
    byte old;      /* The primary according to the record. */
    byte replicas; /* Its replicas that answered the probe. */
    byte locks;    /* The servers on which this manager holds the lock. */
}

Recovery recovery[2];

#define IS_DETACHED(m) ((m) == 1 && detached)
#define VIEW record[IS_DETACHED(me)]
#define MINE recovery[me]
#define THEIRS recovery[1 - me]

/* Only the invariants read this: primaries that a recovery has set out to replace and that have not been reinstated. */
byte replaced;

byte faultsLeft, recoveriesLeft;

/* ---------------------------------------------------------------- Network */

/* These hold only for the length of one step. */
byte near;       /* The servers on this manager's side of the partition. */
bool onlyMeCut;  /* The partition affects only this manager: replication crosses it. */
bool otherIsFar; /* The other manager is on the far side. */
byte chosen;     /* The server that this step is about. */

#define SEEN (near & running)
#define KNOWN_DOWN (near & ~running) /* The host refuses the connection. A far server is just silent. */
#define SIDE_OF(s) (onlyMeCut -> ALL : (HAS(near, s) -> near : ALL & ~near))
#define STREAMING_FROM(s) (HAS(running, s) -> FOLLOWERS(s) & SIDE_OF(s) : 0)
#define OTHER_REACHES(p) (!detached && otherIsFar && HAS(running & ~near, p))

inline partition() {
    if
    :: near = 0 :: near = 1 :: near = 2 :: near = 3 :: near = 4 :: near = 5 :: near = 6 :: near = 7
    fi
}

inline either(flag) {
    if :: flag = false :: flag = true fi
}

#define choose(set) if :: HAS(set, 0) -> chosen = 0 :: HAS(set, 1) -> chosen = 1 :: HAS(set, 2) -> chosen = 2 fi

/* Scratch values within one d_step. */
hidden byte allowed, former, members, witnesses, followers, writers;

/* Every step ends here. */
inline finish() {
    near = 0; onlyMeCut = false; otherIsFar = false; chosen = 0;
    writers = ACKNOWLEDGING;
    CHECK(G1_one_writer, !policy_require || (writers & replaced) == 0 || SIZE(writable) <= 1);
    CHECK(G1_reported, SIZE(writers & ~(record[0].reported | record[1].reported)) <= 1);
    REACHED(reach_two_writers, SIZE(writers) > 1)
}

/* ---------------------------------------------------------------- Fences */

/* The caller has put the replicas that follow the server into `followers`. */
inline fence(s) {
    CHECK(G4_working_primary, only_writers || writable != ONLY(s) || (followers & COUNTED) == 0 || HAS(replaced, s));
    writable = writable & ~ONLY(s)
}

/* A manager ends every pending fence request on a server, whoever sent it, before that server may take writes. */
inline withdrawFences(s) {
    lateFence = (withdraw_fences -> lateFence & ~ONLY(s) : lateFence)
}

inline reinstate(s) {
    VIEW.primary = s;
    VIEW.demoted = VIEW.demoted & ~ONLY(s);
    VIEW.reported = VIEW.reported & ~ONLY(s);
    replaced = replaced & ~ONLY(s)
}

/* ---------------------------------------------------------------- The rules for starting a recovery */

/*
 * The gate. More than half of the primary's counted replicas must answer and say that they receive nothing from it.
 *
 * One of them must try to connect and fail, unless this recovery has stopped their receivers.
 */
inline mayFailOver(p) {
    members = OTHERS(p) & COUNTED;
    witnesses = members & SEEN & REPLICAS(p);
    witnesses = (witness_not_receiving -> witnesses & ~STREAMING_FROM(p) : witnesses);
    witnesses = (witness_tries && !VIEW.open && (witnesses & receiverOn) == 0 -> 0 : witnesses);
    allowed = !HAS(SEEN, p) && (gate -> 2 * SIZE(witnesses) > SIZE(members) : witnesses != 0);

    /* Somebody else has promoted a server if one that answers no longer replicates from the primary. */
    allowed = allowed && (SEEN & ~REPLICAS(p)) == 0;

    /* The other manager vetoes through the store. */
    allowed = allowed && !(veto && OTHER_REACHES(p))
}

/* An operator asks for a switchover. Every server must answer, and the cluster must be healthy. */
inline maySwitchOver(p) {
    allowed = SEEN == ALL && writable == ONLY(p) && FOLLOWERS(p) == OTHERS(p) && !VIEW.open
}

/*
 * The primary gets its writes back in two cases: an open recovery is undone, or the primary has restarted read-only
 * and at least half of its replicas follow it. No other server may be a writer.
 *
 * A detached manager needs all replicas. Half of them is enough only to overlap with the gate's majority, and the
 * manager cannot know which replicas have left the gate's count since it lost the store.
 */
inline mayReopen(p) {
    allowed = HAS(SEEN, p) && source[p] == NONE && (SEEN & writable & OTHERS(p)) == 0;
    followers = FOLLOWERS(p) & SEEN;
    if
    :: VIEW.open -> skip
    :: else ->
        allowed = allowed && !HAS(writable | VIEW.demoted, p);
        allowed = allowed && (!reopen_needs_half || 2 * SIZE(followers) >= SIZE(OTHERS(p)));
        allowed = allowed && (!detached_reopen_needs_all || !IS_DETACHED(me) || followers == OTHERS(p))
    fi
}

/*
 * The manager raises the epoch and takes the locks. A newer epoch ends the sessions of an older one of the same store
 * on the servers that it reaches. The manager needs a majority of the servers that answer, or of all servers if it is
 * detached.
 */
inline takeLocks() {
    members = (detached -> SEEN & ~THEIRS.locks : SEEN);
    if
    :: !server_locks || 2 * SIZE(members) > (IS_DETACHED(me) && detached_majority -> 3 : SIZE(SEEN)) ->
        VIEW.epochOwner = me;
        MINE.locks = (server_locks -> members : 0);
        THEIRS.locks = THEIRS.locks & ~MINE.locks;
        MINE.phase = Locked
    :: else -> endRecovery()
    fi
}

inline endRecovery() {
    VIEW.epochOwner = (VIEW.epochOwner == me -> NONE : VIEW.epochOwner);
    MINE.phase = Idle; MINE.kind = 0; MINE.old = 0; MINE.replicas = 0; MINE.locks = 0
}

/* A change needs the newest epoch, and on each server that it changes a live session that holds the lock. */
#define MAY_CHANGE(set) ( \
    (!epoch_check || VIEW.epochOwner == me) && \
    ((set) & ~SEEN) == 0 && \
    (!server_locks || !session_ends_with_lock || ((set) & ~MINE.locks) == 0))

/* ---------------------------------------------------------------- The steps of a recovery */

/* The decision rests on a probe that is made under the locks. Without `probe_under_locks`, the locks come later. */
inline begin() {
    chosen = VIEW.primary;
    if
    :: MINE.kind == Failover -> mayFailOver(chosen)
    :: MINE.kind == Switchover -> maySwitchOver(chosen)
    :: MINE.kind == Reopen -> mayReopen(chosen)
    fi;

    /* A promotion with an unknown outcome may still happen, so it blocks every other way to a writer. */
    allowed = allowed && !(unknown_blocks && VIEW.candidate != NONE);
    if
    :: allowed ->
        MINE.old = chosen;
        MINE.replicas = SEEN & REPLICAS(chosen);
        MINE.phase = Unlocked;
        if :: probe_under_locks -> takeLocks() :: else fi
    :: else -> endRecovery()
    fi;
    if
    :: MINE.phase != Idle ->
        recoveriesLeft--;
        if
        :: MINE.kind == Switchover -> printf("manager %d begins a switchover from server %d\n", me, chosen)
        :: MINE.kind == Reopen -> printf("manager %d begins to reopen server %d and sees set %d\n", me, chosen, SEEN)
        :: MINE.kind == Failover ->
            printf("manager %d begins a failover from server %d and sees set %d\n", me, chosen, SEEN);
            members = (count_everybody -> ALL : COUNTED | ONLY(chosen));
            CHECK(G1_no_minority, 2 * SIZE(SEEN & members) >= SIZE(members) && (STREAMING_FROM(chosen) & members) == 0);
            CHECK(G1_no_overruling, !OTHER_REACHES(chosen))
        fi
    :: else
    fi
}

/*
 * The manager fences the old primary and stops the receivers of the replicas that answered. If the old primary is
 * silent, the request stays on its way and the fence is reported as unconfirmed.
 *
 * The policy `require` then goes on only if the write lease has expired, or if commits wait for a replica and every
 * replica is stopped or refuses connections. Otherwise the recovery stays open until it is resumed or undone.
 *
 * A silent server that an earlier recovery demoted may be a writer too, and is reported.
 */
inline fenceOldPrimary() {
    if
    :: MAY_CHANGE(MINE.replicas) ->
        former = MINE.old;
        VIEW.open = true;
        VIEW.demoted = VIEW.demoted | ONLY(former);
        replaced = replaced | ONLY(former);
        receiverOn = receiverOn & ~MINE.replicas;
        MINE.phase = Fenced;
        if
        :: HAS(near, former) ->
            printf("manager %d stops set %d; server %d is fenced or down\n", me, MINE.replicas, former);
            writable = writable & ~ONLY(former)
        :: else ->
            printf("manager %d stops set %d; the fence of server %d is late\n", me, MINE.replicas, former);
            lateFence = lateFence | (ONLY(former) & running);
            VIEW.reported = (report_unconfirmed -> VIEW.reported | ONLY(former) : VIEW.reported);
            writable = (leased -> writable & ~ONLY(former) : writable);
            members = OTHERS(former) & ~KNOWN_DOWN & ~MINE.replicas;
            if
            :: policy_require && require_refuses && !leased && !(synchronous && members == 0) -> endRecovery()
            :: else
            fi
        fi;
        members = VIEW.demoted & OTHERS(former) & ~MINE.replicas;
        VIEW.reported = (report_unconfirmed -> VIEW.reported | members : VIEW.reported)
    :: else -> endRecovery()
    fi
}

/*
 * The manager checks that no replica has left the old primary, records the candidate and then sends the request.
 * Whoever sees the outcome closes the recovery.
 */
inline promote(s) {
    if
    :: MAY_CHANGE(ONLY(s)) && !(probe_before_promotion && (MINE.replicas & ~REPLICAS(MINE.old)) != 0) ->
        printf("manager %d asks server %d to become the primary\n", me, s);
        withdrawFences(s);
        VIEW.candidate = s;
        latePromotion = latePromotion | ONLY(s)
    :: else
    fi;
    endRecovery()
}

/* An undo has to reach the old primary: until its fence is withdrawn, the replicas must not return to it. */
inline reopen() {
    if
    :: MAY_CHANGE(ONLY(MINE.old) | MINE.replicas) ->
        printf("manager %d makes server %d writable\n", me, MINE.old);
        REACHED(reach_undo, VIEW.open);
        REACHED(reach_reopen, !VIEW.open);
        withdrawFences(MINE.old);
        writable = writable | ONLY(MINE.old);
        receiverOn = (VIEW.open -> receiverOn | MINE.replicas : receiverOn);
        VIEW.open = false;
        VIEW.candidate = NONE;
        reinstate(MINE.old)
    :: else
    fi;
    endRecovery()
}

/* ---------------------------------------------------------------- What a manager does between recoveries */

/* The candidate has become a primary. */
inline closeRecovery(s) {
    printf("manager %d sees that server %d is promoted\n", me, s);
    VIEW.primary = s;
    VIEW.demoted = VIEW.demoted & ~ONLY(s);
    VIEW.candidate = NONE;
    VIEW.open = false
}

/*
 * A server is writable although the record names another primary or has demoted it. The record may be stale, so the
 * manager decides on a fresh probe:
 *
 *   - If another writer answers, or no counted replica follows the server, a demoted server is fenced.
 *   - Otherwise, if every other server answers, is known to be down, or streams from it, it is accepted as the primary.
 *   - Otherwise a silent server may be a writer. The manager neither fences nor accepts, and keeps reporting it.
 *
 * The server's own list of replicas is no evidence, because it stays stale for minutes after a partition.
 */
inline revalidate(s) {
    members = STREAMING_FROM(s) & SEEN;
    followers = (ignore_left_behind -> members & COUNTED : members);
    allowed = revalidate_demotion && followers != 0 && (SEEN & writable) == ONLY(s);
    if
    :: allowed && (!silent_may_write || (SEEN | KNOWN_DOWN | members) == ALL) ->
        printf("manager %d accepts server %d as the primary and sees set %d\n", me, s, SEEN);
        CHECK(G1_stays_replaced, detached || !HAS(replaced, s) || (REPLICAS(NONE) & ~replaced) == 0);
        REACHED(reach_accept, HAS(VIEW.demoted, s));
        withdrawFences(s);
        reinstate(s)
    :: else ->
        if
        :: HAS(VIEW.demoted, s) && !(allowed && doubt_does_not_fence) ->
            printf("manager %d fences the demoted server %d and sees set %d\n", me, s, SEEN);
            followers = (count_unreached -> STREAMING_FROM(s) : members);
            fence(s);
            VIEW.reported = VIEW.reported & ~ONLY(s)
        :: else
        fi
    fi
}

/*
 * A demoted server, or a replica of one, is pointed at the primary. A rejoin takes the cluster's lock on that server,
 * which the other manager holds from its probe of an old primary until it has reopened it.
 */
#define STRAYS_OF(s) (HAS(VIEW.demoted, s) -> (ONLY(s) & REPLICAS(NONE)) | REPLICAS(s) : 0)
#define REOPENING (rejoin_takes_lock && THEIRS.kind == Reopen -> THEIRS.locks & ONLY(THEIRS.old) : 0)
#define STRAYS ((STRAYS_OF(0) | STRAYS_OF(1) | STRAYS_OF(2)) & ~writable & ~REOPENING)

inline rejoin(s) {
    printf("manager %d points server %d at server %d\n", me, s, VIEW.primary);
    REACHED(reach_rejoin, source[s] == NONE);
    source[s] = VIEW.primary;
    receiverOn = receiverOn | ONLY(s);
    VIEW.reported = VIEW.reported & ~ONLY(s)
}

#define UNEXPECTED_WRITERS (writable & (VIEW.demoted | OTHERS(VIEW.primary)))
#define SETTLED (!VIEW.open && VIEW.candidate == NONE && VIEW.epochOwner == NONE)

proctype Manager(bit me) {
end:
    do
    :: atomic {
        MINE.phase == Idle && recoveriesLeft > 0 ->
        if
        :: MINE.kind = Failover; partition(); either(onlyMeCut); either(otherIsFar)
        :: MINE.kind = Switchover; near = ALL
        :: VIEW.open || !HAS(writable, VIEW.primary) -> MINE.kind = Reopen; partition()
        fi;
        d_step { begin(); finish() }
    }
    :: atomic { MINE.phase == Unlocked -> partition(); d_step { takeLocks(); finish() } }
    :: atomic { MINE.phase == Locked && MINE.kind == Reopen -> d_step { near = ALL; reopen(); finish() } }
    :: atomic { MINE.phase == Locked && MINE.kind != Reopen -> partition(); d_step { fenceOldPrimary(); finish() } }
    :: atomic { MINE.phase == Fenced -> choose(MINE.replicas); d_step { near = ALL; promote(chosen); finish() } }

    /* The manager crashes, or gives up. Its requests stay on their way, and it starts again with an empty memory. */
    :: d_step { MINE.phase != Idle -> printf("manager %d crashes\n", me); endRecovery() }

    /* The manager stalls. The servers end its silent sessions, and it wakes up without knowing that. */
    :: d_step { MINE.locks != 0 -> printf("manager %d loses its locks\n", me); MINE.locks = 0 }

    :: d_step {
        MINE.phase == Idle && HAS(running & REPLICAS(NONE), VIEW.candidate) ->
        closeRecovery(VIEW.candidate)
    }
    :: atomic {
        MINE.phase == Idle && SETTLED && UNEXPECTED_WRITERS != 0 ->
        choose(UNEXPECTED_WRITERS); partition(); either(onlyMeCut);
        d_step { near = near | ONLY(chosen); revalidate(chosen); finish() }
    }
    :: atomic {
        MINE.phase == Idle && SETTLED && HAS(writable & ~VIEW.demoted, VIEW.primary) && (STRAYS & running) != 0 ->
        choose(STRAYS & running);
        d_step { rejoin(chosen); finish() }
    }
    od
}

/* ---------------------------------------------------------------- Faults, late requests and the operator */

inline crash(s) {
    printf("server %d crashes\n", s);
    running = running & ~ONLY(s);
    writable = writable & ~ONLY(s);
    lateFence = lateFence & ~ONLY(s);
    latePromotion = latePromotion & ~ONLY(s);
    recovery[0].locks = recovery[0].locks & ~ONLY(s);
    recovery[1].locks = recovery[1].locks & ~ONLY(s)
}

/* A server starts read-only. MySQL and MariaDB start a receiver that a recovery has stopped. */
inline restart(s) {
    printf("server %d restarts\n", s);
    running = running | ONLY(s);
    if
    :: source[s] == NONE && restarts_writable -> writable = writable | ONLY(s)
    :: source[s] != NONE && !stop_survives_restart -> receiverOn = receiverOn | ONLY(s)
    :: else
    fi
}

inline becomePrimary(s) {
    source[s] = NONE;
    receiverOn = receiverOn & ~ONLY(s);
    writable = writable | ONLY(s);
    replaced = replaced & ~ONLY(s)
}

/* Manager 1 loses the store for good, and goes on with a copy that includes any open recovery. */
inline detach() {
    printf("manager 1 loses the store\n");
    detached = true;
    record[1].primary = record[0].primary;
    record[1].demoted = record[0].demoted;
    record[1].reported = record[0].reported;
    record[1].candidate = record[0].candidate;
    record[1].open = record[0].open;
    record[1].epochOwner = record[0].epochOwner
}

/*
 * The operator makes a demoted server the primary with SQL and points the near servers at it. The operator may miss a
 * silent writer; the demoted server is then reported as writable.
 */
inline failBack(s) {
    printf("the operator fails back to server %d with set %d\n", s, SEEN);
    writable = writable & ~SEEN;
    receiverOn = receiverOn | SEEN;
    source[0] = (HAS(SEEN, 0) -> s : source[0]);
    source[1] = (HAS(SEEN, 1) -> s : source[1]);
    source[2] = (HAS(SEEN, 2) -> s : source[2]);
    becomePrimary(s);
    record[0].reported = record[0].reported | ONLY(s)
}

#define NO_RECOVERY ( \
    recovery[0].phase == Idle && recovery[1].phase == Idle && !record[0].open && !record[1].open && latePromotion == 0)

proctype Environment() {
end:
    do
    :: atomic { faultsLeft > 0 && running != 0 -> choose(running); d_step { faultsLeft--; crash(chosen); finish() } }
    :: atomic { running != ALL -> choose(~running); d_step { restart(chosen); finish() } }
    :: d_step { faultsLeft > 0 && loses_store > (NO_RECOVERY -> 0 : 1) && !detached -> faultsLeft--; detach() }
    :: atomic {
        lateFence != 0 -> choose(lateFence);
        d_step {
            printf("the fence arrives at server %d\n", chosen);
            lateFence = lateFence & ~ONLY(chosen);
            followers = FOLLOWERS(chosen);
            fence(chosen);
            finish()
        }
    }
    :: atomic {
        latePromotion != 0 -> choose(latePromotion);
        d_step {
            printf("server %d becomes the primary\n", chosen);
            REACHED(reach_failover, running != ALL);
            REACHED(reach_detached_failover, running != ALL && record[1].candidate == chosen && !record[0].open);
            REACHED(reach_switch_back, chosen == 0);
            latePromotion = latePromotion & ~ONLY(chosen);
            becomePrimary(chosen);
            finish()
        }
    }
    :: atomic {
        faultsLeft > 0 && NO_RECOVERY && (lateFence == 0 || operator_ignores_fences) &&
        (running & replaced & record[0].demoted) != 0 ->
        choose(running & replaced & record[0].demoted); partition();
        d_step {
            near = near | ONLY(chosen);
            if :: SIZE(SEEN) > 1 -> faultsLeft--; failBack(chosen) :: else fi;
            finish()
        }
    }

    /* While the cluster is healthy, the store is restored from a time when today's primary was demoted. */
    :: atomic {
        faultsLeft > 0 && NO_RECOVERY && SIZE(writable) == 1 && HAS(writable, record[0].primary) &&
        FOLLOWERS(record[0].primary) == OTHERS(record[0].primary) ->
        choose(~writable);
        d_step {
            printf("a restored store names server %d as the primary\n", chosen);
            faultsLeft--;
            record[0].demoted = writable;
            record[0].primary = chosen;
            finish()
        }
    }
    od
}

#undef SETTING
#define SETTING(name, preset) c_code { name = getenv(#name) ? atoi(getenv(#name)) : preset; };

#include "lease.pml"

init {
    atomic {
#include "switches.pml"
        policy_require = policy_require || safest;
        synchronous = synchronous || safest;
        leased = leased || safest;
        faultsLeft = faults;
        recoveriesLeft = recoveries;
        if
        :: agents -> run Lease()
        :: else -> run Manager(0); run Manager(1); run Environment()
        fi
    }
}
