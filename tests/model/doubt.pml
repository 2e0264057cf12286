/*
 * A promotion that is interrupted, in a protected cluster. failover.pml includes this file, and runs it with `doubt`.
 *
 * The search starts where a failover has stopped the receivers and chosen its candidate. The old primary is not fenced.
 * Every request can arrive late, any server can crash, and the manager can give up at any step and resume later.
 *
 *   G2_no_loss      The server that finally has the role holds every commit that was acknowledged since the plan.
 *   G2_replicated   No commit is acknowledged without a replica.
 *
 * The assumptions: a server starts read-only and without its durability, a stopped receiver stays stopped, and the
 * candidate's lock proves that no request to it is still on its way.
 */

#define OLD 0
#define CANDIDATE 1
#define SIBLING 2

hidden byte G2_no_loss, G2_replicated;

mtype = { Promoting, InDoubt, Completed, Undone };

mtype course = Promoting;
byte waiting = ONLY(OLD); /* The servers whose commits wait for a replica. */
byte acknowledgedBy;      /* The servers that have acknowledged a commit since the plan. */
bool moveRecorded;        /* The timeline has the step that points the sibling at the candidate. */
bool lateReset, lateGrant, lateMove;
bool showsCandidateLog;   /* The sibling has a commit of the candidate, at least in its relay log. */
bool hasSiblingRestarted;

inline checkLoss() {
    members = (course == Completed -> ONLY(OLD) : (course == Undone -> ONLY(CANDIDATE) : 0));
    CHECK(G2_no_loss, (acknowledgedBy & members) == 0)
}

/* The one grant of writes. */
inline grant(s) {
    waiting = (grant_restores_durability -> waiting | ONLY(s) : waiting);
    writable = writable | ONLY(s)
}

inline undo() {
    printf("the manager gives the role back to server %d\n", OLD);
    REACHED(reach_starved_undo, !HAS(running, CANDIDATE));
    course = Undone;
    grant(OLD);
    source[SIBLING] = OLD;
    receiverOn = receiverOn | ONLY(SIBLING);
    checkLoss()
}

/* No server has followed the candidate, so it has acknowledged nothing, and cannot do so later. */
#define STARVED (HAS(running, SIBLING) && source[SIBLING] != CANDIDATE && !(starved_needs_no_move && moveRecorded))

proctype Doubt() {
    d_step { receiverOn = 0 };
end:
    do
    /* The manager */
    :: d_step { course == Promoting && source[CANDIDATE] != NONE -> lateReset = true }
    :: d_step { course == Promoting && source[CANDIDATE] == NONE && !HAS(writable, CANDIDATE) -> lateGrant = true }
    :: d_step { course == Promoting && HAS(writable, CANDIDATE) -> moveRecorded = true; lateMove = true }
    :: d_step {
        course == Promoting && HAS(writable, CANDIDATE) && source[SIBLING] == CANDIDATE ->
        printf("the manager completes the promotion\n");
        course = Completed;
        checkLoss()
    }
    :: d_step {
        course == Promoting ->
        printf("the manager gives up\n");
        course = InDoubt;
        receiverOn = (doubt_keeps_replicas_off || source[SIBLING] != OLD -> receiverOn : receiverOn | ONLY(SIBLING))
    }
    :: d_step {
        course == InDoubt && HAS(running, CANDIDATE) ->
        lateReset = false;
        lateGrant = false;
        if
        :: source[CANDIDATE] == NONE && complete_without_source ->
            printf("the manager resumes the promotion\n");
            REACHED(reach_resumed, true);
            course = Promoting
        :: else -> if :: HAS(running, OLD) && !HAS(writable, CANDIDATE) -> undo() :: else fi
        fi
    }
    :: d_step { course == InDoubt && HAS(running, OLD) && STARVED -> undo() }

    /* The candidate is silent, and the sibling speaks for it. The sibling's lock ends a move that is on its way. */
    :: d_step {
        course == InDoubt && HAS(running, SIBLING) && showsCandidateLog ->
        printf("the manager completes the promotion without the candidate\n");
        course = Completed;
        checkLoss()
    }
    :: d_step {
        course == InDoubt && HAS(running, OLD) && HAS(running, SIBLING) && !showsCandidateLog &&
        !(cut_off_needs_no_restart && hasSiblingRestarted) ->
        lateMove = lateMove && !cut_off_takes_lock;
        undo()
    }

    /* A manager without the store keeps the promotion in doubt, unless the agents show it a later term. */
    :: d_step {
        course == Undone && !undo_begins_term ->
        printf("the other manager still has the promotion in doubt\n");
        course = InDoubt
    }

    /* Late requests */
    :: d_step { lateReset && HAS(running, CANDIDATE) -> lateReset = false; source[CANDIDATE] = NONE }
    :: d_step {
        lateGrant && HAS(running, CANDIDATE) ->
        printf("server %d becomes writable\n", CANDIDATE);
        lateGrant = false;
        grant(CANDIDATE)
    }
    :: d_step {
        lateMove && HAS(running, SIBLING) ->
        printf("server %d follows the candidate\n", SIBLING);
        lateMove = false;
        source[SIBLING] = CANDIDATE;
        receiverOn = receiverOn | ONLY(SIBLING)
    }

    /* Clients and crashes */
    :: atomic {
        writable != 0 -> choose(writable);
        d_step {
            if
            :: FOLLOWERS(chosen) != 0 || !HAS(waiting, chosen) ->
                printf("server %d acknowledges a commit\n", chosen);
                CHECK(G2_replicated, FOLLOWERS(chosen) != 0);
                acknowledgedBy = acknowledgedBy | ONLY(chosen);
                showsCandidateLog = showsCandidateLog || chosen == CANDIDATE;
                checkLoss()
            :: else
            fi;
            chosen = 0
        }
    }
    :: atomic {
        faultsLeft > 0 && running != 0 -> choose(running);
        d_step {
            faultsLeft--;
            crash(chosen);
            waiting = waiting & ~ONLY(chosen);
            hasSiblingRestarted = hasSiblingRestarted || chosen == SIBLING;
            showsCandidateLog = showsCandidateLog && chosen != SIBLING;
            chosen = 0
        }
    }
    :: atomic { running != ALL -> choose(~running); d_step { running = running | ONLY(chosen); chosen = 0 } }
    od
}
