/*
 * The switches of failover.pml, with their defaults. The verifier reads each from the environment variable of the same
 * name when it starts, so one compiled verifier serves every check. checks.txt says which values are tested.
 */

/* Who may start a recovery */
SAFEGUARD(gate)                      /* More than half of the counted replicas are witnesses; off, one is enough. */
SAFEGUARD(witness_not_receiving)     /* A replica that still receives from the primary is no witness. */
SAFEGUARD(witness_tries)             /* One witness must try to connect; stopped receivers alone prove nothing. */
SAFEGUARD(veto)                      /* A manager that reaches the primary vetoes through the store. */
SAFEGUARD(reopen_needs_half)         /* A read-only primary is reopened only if half of its replicas follow it. */
SAFEGUARD(detached_reopen_needs_all) /* A manager without the store needs all of them. */
SAFEGUARD(unknown_blocks)            /* A promotion with an unknown outcome blocks undo and other candidates. */

/* Epochs and locks */
SAFEGUARD(epoch_check)               /* Every change checks that its epoch is the newest. */
SAFEGUARD(server_locks)              /* A recovery holds the lock on a majority of the servers that answer. */
SAFEGUARD(detached_majority)         /* A manager without the store holds it on a majority of all servers. */
SAFEGUARD(session_ends_with_lock)    /* A manager that has lost the lock on a server cannot change that server. */
SAFEGUARD(probe_under_locks)         /* The deciding probe is made after the locks are taken. */
SAFEGUARD(probe_before_promotion)    /* A promotion needs replicas that still name the old primary. */

/* Fences */
SAFEGUARD(report_unconfirmed)        /* An unconfirmed fence is reported. */
SAFEGUARD(require_refuses)           /* `require` refuses while the old primary could acknowledge writes. */
SAFEGUARD(withdraw_fences)           /* Pending fences are withdrawn before a server takes writes again. */

/* Stored demotions */
SAFEGUARD(revalidate_demotion)       /* A demoted writer that others follow is not simply fenced. */
SAFEGUARD(ignore_left_behind)        /* A replica that the failover left behind is no evidence. */
SAFEGUARD(silent_may_write)          /* It is not accepted while a silent server may be a writer. */
SAFEGUARD(doubt_does_not_fence)      /* It is not fenced for that reason either. */
SAFEGUARD(rejoin_takes_lock)         /* A rejoin leaves alone a server that another manager is reopening. */

/* Self-fencing (lease.pml) */
SAFEGUARD(self_fencing)              /* The agent suspends a primary whose write lease has expired. */
SAFEGUARD(lease_needs_half)          /* Half of the replicas must renew the lease; off, one is enough. */
SAFEGUARD(lease_all_managers)        /* Or all managers must; off, one is enough. */
SAFEGUARD(lease_asks_replicas)       /* The replicas are asked; off, a stale connection counts. */
SAFEGUARD(lease_withheld)            /* A manager that runs a failover does not renew the lease. */
SAFEGUARD(lease_from_request)        /* An answer counts from its request, not from its arrival. */
SAFEGUARD(lease_revokes_late)        /* A revocation also ends the answers that are on their way. */
SAFEGUARD(lease_waited_out)          /* The promotion waits a whole term after the receivers have stopped. */
SAFEGUARD(lease_by_replicas)         /* Replicas can renew the lease without a manager. */
SAFEGUARD(lease_same_process)        /* A restarted replica wakes a suspended primary only if a manager agrees. */
SETTING(agents, 0)                   /* Checks the write lease instead of the rest of the protocol. */
SETTING(lease_replicas, 3)           /* From 1 to 4. */
SETTING(shared_store, 0)             /* Manager 1 has the shared store, and manager 0 has lost it. */
SETTING(both_know, 0)                /* Both managers have the shared store. */
SETTING(replica_restarts, 0)         /* After the promotion, a replica restarts before it is repointed. */
SETTING(reach_resume, 0)             /* Goal: a suspended primary resumes. */

/* The cluster */
SETTING(safest, 0)                   /* Turns the next three on. */
SETTING(leased, 0)                   /* The primary's agent holds a write lease. */
SETTING(policy_require, 0)           /* The data loss policy is `require`. */
SETTING(synchronous, 0)              /* A commit waits for one replica, without a timeout. */
SETTING(stop_survives_restart, 0)    /* PostgreSQL and openGauss: a stopped receiver stays stopped. */
SETTING(one_uncounted, 0)            /* Server 2 has left the gate's count. */

/* Bounds. Partitions, manager crashes, stalls and delays are unbounded. */
SETTING(faults, 2)                   /* Server crashes, loss of the store, restored stores and manual failbacks. */
SETTING(loses_store, 2)              /* A manager loses the store: 0 never, 1 between recoveries, 2 at any time. */
SETTING(only_writers, 0)             /* Skips G4_working_primary, to search past one of its known limits. */
SETTING(recoveries, 3)               /* Failovers, switchovers, undos and reopenings that are started. */

/* Each of these drops an assumption, to show a known limit of the protocol. */
SETTING(count_everybody, 0)          /* G1_no_minority also counts the replica that has left the count. */
SETTING(count_unreached, 0)          /* G4_working_primary also counts replicas that the manager does not reach. */
SETTING(restarts_writable, 0)        /* A server without a source starts writable. */
SETTING(operator_ignores_fences, 0)  /* The operator fails back with SQL while a fence is on its way. */

/* Goals, to show that the safeguards do not simply prevent everything. */
SETTING(reach_failover, 0)           /* A replica is promoted while a server is down. */
SETTING(reach_detached_failover, 0)  /* A manager without the store does that. */
SETTING(reach_rejoin, 0)             /* A former primary becomes a replica. */
SETTING(reach_switch_back, 0)        /* The first primary gets its role back by a promotion. */
SETTING(reach_undo, 0)               /* A recovery is undone. */
SETTING(reach_reopen, 0)             /* A read-only primary is made writable. */
SETTING(reach_accept, 0)             /* A demoted server is accepted as the primary. */
SETTING(reach_two_writers, 0)        /* Two servers can acknowledge writes, which G1_reported allows if reported. */
