/*
 * The agent's timer in a switchover's write stop. failover.pml includes this file, and runs it with `write_stop`.
 *
 * The manager starts the timer, stops the old primary's writes, cancels the timer and promotes. It can pause for any
 * time, a request to start can arrive again later, and the agent can restart, which loses its timer.
 *
 *   G1_one_writer   The old primary and the candidate are never both writable.
 */

mtype = { NoTimer, Running, Canceled, Expired };

mtype timer = NoTimer;
byte phase; /* The manager's steps so far. */
bool hasAgentRestarted, isOldOpen = true, isPromoted;

#define OWN_TICKET (!(timer_knows_own_tickets && hasAgentRestarted))

proctype WriteStop() {
end:
    do
    /* The manager */
    :: d_step { phase == 0 && OWN_TICKET -> timer = Running; phase = 1 }
    :: d_step { phase == 1 -> printf("the manager stops writes\n"); isOldOpen = false; phase = 2 }
    :: d_step {
        phase == 2 && OWN_TICKET && !(expiry_refuses_cancel && timer == Expired) ->
        printf("the manager cancels the timer\n");
        timer = Canceled;
        phase = 3
    }
    :: d_step {
        phase == 3 ->
        printf("the manager promotes\n");
        isPromoted = true;
        phase = 4;
        CHECK(G1_one_writer, !isOldOpen)
    }
    /* The network */
    :: d_step { phase > 0 && timer != Running && !ticket_starts_once -> printf("a late start arrives\n"); timer = Running }
    /* The agent */
    :: d_step {
        timer == Running ->
        printf("the agent reopens the old primary\n");
        timer = Expired;
        isOldOpen = true;
        REACHED(reach_agent_undo, phase == 2);
        CHECK(G1_one_writer, !isPromoted)
    }
    :: d_step { !hasAgentRestarted -> printf("the agent restarts\n"); hasAgentRestarted = true; timer = NoTimer }
    od
}
