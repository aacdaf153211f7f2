import { expression, type Patch } from './patches.ts';
import { NO_CLONE_LIMITS, NO_LOST_INSTANCES, NO_RETIRED_IN_SNAPSHOT } from './reverted-fixes.ts';

/** A fix, the patches that revert it, and a scripted test that must then fail. */
export interface ScriptedFix {
  readonly patches: readonly Patch[];
  /** Path of the test file below `packages/`. */
  readonly file: string;
  /** Part of the test's full name. It must match one test, which no other fix names. */
  readonly test: string;
}

const ADMISSIONS = 'core/node/src/leader/nodes/admissions.ts';
const DISPATCHER = 'core/node/src/leader/ownership/action-dispatcher.ts';
const OWNERSHIP = 'core/node/src/leader/ownership/ownership-tracker.ts';
const LOCAL_MEMBER = 'core/node/src/local/local-node.ts';

export const SCRIPTED_FIXES: Readonly<Record<string, ScriptedFix>> = {
  'refused-advice': {
    patches: [expression('core/status/src/vote-warnings.ts', 'running.length < 2', 'true')],
    file: 'core/node/test/authority/two-nodes-leave.test.ts',
    test: 'the status does not suggest a forced recovery that a reachable peer would prevent',
  },
  'rename-template': {
    patches: [
      expression(
        'core/cluster-state/src/replicated/service-identity.ts',
        'readKeys(ResolvedResources.of(configuration), id)',
        'readKeys(ResolvedResources.of({ ...configuration, templates: [] }), id)',
      ),
    ],
    file: 'core/cluster-state/test/replicated/possibly-active.test.ts',
    test: 'blocks a successor with a template until it has stopped',
  },
  'maintenance-tie': {
    patches: [expression('core/node/src/authority/autonomy.ts', '!this.isFencingSuspended', 'true')],
    file: 'core/node/test/authority/rule-21-maintenance.test.ts',
    test: 'causes no fencing even immediately after maintenance mode is acknowledged',
  },
  'maintenance-clone': {
    patches: [
      NO_CLONE_LIMITS,
      {
        file: 'core/node/src/leader/ownership/instances-left-running.ts',
        original: 'return [...keeps];',
        replacement: 'return [...keeps].filter((each) => !REVERTED || replica.facts.isExclusive(each));',
      },
    ],
    file: 'core/node/test/leader/ownership/ownership.test.ts',
    test: 'as a anonymous clone and renamed back does not run twice',
  },
  'maintenance-watchdog': {
    patches: [
      expression('core/node/src/shutdown-controller.ts', 'this.#member.releaseWatchdog()', 'undefined'),
      expression('core/node/src/local/watchdog-controller.ts', 'autonomy.maySelfFence', 'true'),
    ],
    file: 'core/node/test/authority/rule-21-maintenance.test.ts',
    test: 'leaves the host and its service running under resource maintenance',
  },
  'stop-all': {
    patches: [
      expression(
        'core/node/src/shutdown-controller.ts',
        '!isMajority(consensus.members.members.voters, remains)',
        'true',
      ),
      expression(
        'core/node/src/leader/nodes/admissions.ts',
        'this.departures.releaseIfExited(record)',
        'false',
      ),
    ],
    file: 'core/node/test/shutdown-under-faults.test.ts',
    test: 'resets no node if the leader is isolated after 0 ms',
  },
  'ticket-through-restart': {
    patches: [
      expression(
        'core/node/src/tickets/ticket-revoker.ts',
        'this.#inService.get(name) === incarnation',
        'false',
      ),
      expression('core/node/src/tickets/ticket-revoker.ts', 'this.#parts.isInUse(id)', 'false'),
    ],
    file: 'core/node/test/tickets/ticket-lapse.test.ts',
    test: 'a rolling restart of ["n1","n2"] keeps the ticket granted',
  },
  'clone-limit': {
    patches: [NO_CLONE_LIMITS, NO_LOST_INSTANCES],
    file: 'core/node/test/leader/fencing/watchdog-fencing.test.ts',
    test: 'is replaced only after it has stopped a clone that has clone-max=2',
  },
  'rename-snapshot': {
    patches: [NO_RETIRED_IN_SNAPSHOT],
    file: 'core/node/test/leader/ownership/ownership.test.ts',
    test: 'as a primitive once does not run twice, even after a restart from a snapshot',
  },
  'migration-from-stalled-disk': {
    patches: [expression(DISPATCHER, 'storesNothing(this.#context, node)', 'false')],
    file: 'core/node/test/authority/hung-disk.test.ts',
    test: 'no live migration begins from a node whose disk hangs',
  },
  'hello-of-previous-host': {
    patches: [expression(ADMISSIONS, 'received.peerId !== record.peerId', 'false')],
    file: 'core/cluster-state/test/replicated/node-list-entries.test.ts',
    test: 'a hello from the previous host of a name',
  },
  'start-gate': {
    patches: [expression(DISPATCHER, 'rivals.length === 0', 'true')],
    file: 'core/node/test/local/refused-start.test.ts',
    test: 'does not block other starts',
  },
  'grant-being-released': {
    patches: [
      {
        file: OWNERSHIP,
        original: 'if (this.#releasing.has(ownershipRecordName(ownershipRecord))) return false;',
        replacement:
          'if (!REVERTED && this.#releasing.has(ownershipRecordName(ownershipRecord))) return false;',
      },
    ],
    file: 'core/node/test/local/refused-start.test.ts',
    test: 'does not rely on the grant that is being released',
  },
  'stale-migration-record': {
    patches: [expression('core/operations/src/operation-history.ts', 'this.#forgetMigration()', 'undefined')],
    file: 'core/node/test/leader/ownership/failed-migration.test.ts',
    test: 'the record of a migration does not outlive',
  },
  'migrate-from-grant': {
    patches: [
      expression(
        OWNERSHIP,
        'NEEDS_GRANT.has(action.operation)',
        "NEEDS_GRANT.has(action.operation) && action.operation !== 'migrate_from'",
      ),
    ],
    file: 'core/node/test/leader/ownership/failed-migration.test.ts',
    test: 'migrate_from gets a grant of its own',
  },
  'expected-arrival': {
    patches: [expression(LOCAL_MEMBER, 'this.#expectArrivals()', 'undefined')],
    file: 'core/node/test/leader/ownership/live-migration.test.ts',
    test: 'however late the guest arrives',
  },
  'arrival-after-regained-lease': {
    patches: [
      expression(LOCAL_MEMBER, 'this.#expected.size > 0', 'false'),
      expression(
        'core/operations/src/resource-slots.ts',
        'activeSince > 0 || this.expected.has(id)',
        'activeSince > 0',
      ),
    ],
    file: 'core/node/test/leader/ownership/live-migration.test.ts',
    test: 'even if it has lost and regained its lease before',
  },
  'failed-probe': {
    patches: [
      expression(
        'core/node/src/leader/ownership/discovered-instances.ts',
        'isFailedProbe(history) || !isKnown(history)',
        'false',
      ),
    ],
    file: 'core/node/test/leader/ownership/discovered-instances.test.ts',
    test: 'does not make its node an owner',
  },
  'shutdown-is-no-progress': {
    patches: [
      expression(
        'core/node/src/leader/transitions/transition-walk.ts',
        'this.walker.complete(action.id, true)',
        'complete(true)',
      ),
    ],
    file: 'core/planning/test/schedule/transition-backoff.test.ts',
    test: 'even if it shuts down a node each time',
  },
  'cleanup-in-maintenance': {
    patches: [expression('core/health/src/resource-problems.ts', 'resource?.managed !== false', 'true')],
    file: 'core/node/test/leader/ownership/failed-migration.test.ts',
    test: 'is not listed with the advice of a cleanup',
  },
  'leader-leaves-with-vote': {
    patches: [
      expression(
        'core/cluster-state/src/peers.ts',
        'isAdmitted && consensus.isActiveFollower(name)',
        'false',
      ),
    ],
    file: 'core/node/test/authority/two-nodes-leave.test.ts',
    test: 'does not take its vote with it',
  },
  'damped-successor': {
    patches: [
      expression(
        'core/node/src/leader/nodes/departures.ts',
        'isFollowing(this.#context, voter.name)',
        'false',
      ),
    ],
    file: 'core/node/test/authority/two-nodes-leave.test.ts',
    test: 'hands over without waiting for the damping to end',
  },
  'fenced-without-reboot': {
    patches: [expression(LOCAL_MEMBER, 'this.#memory.forgetAttributes()', 'this.#memory.forgetAll()')],
    file: 'core/node/test/leader/fencing/fabric-fencing.test.ts',
    test: 'a node that was fenced without a reboot',
  },
  'commit-before-handover': {
    patches: [
      {
        file: 'core/consensus/src/leadership.ts',
        original: 'if (!isVoter(core)) sendHeartbeats(core);',
        replacement: 'if (!REVERTED && !isVoter(core)) sendHeartbeats(core);',
      },
    ],
    file: 'core/consensus/test/scripts.test.ts',
    test: 'hand over after own removal',
  },
  'slower-peer-in-tie': {
    patches: [expression('core/node/src/tie/tie-break.ts', 'CLAIM_TURN_MS + lagMs', 'CLAIM_TURN_MS')],
    file: 'core/node/test/authority/rule-19-witness-object.test.ts',
    test: 'even if it notices the tie first',
  },
  'indispensable-watchdog': {
    patches: [
      expression('core/node/src/leader/fencing/watchdog-fencing.ts', '!this.#isDispensable(name)', 'false'),
    ],
    file: 'core/node/test/leader/fencing/watchdog-fencing.test.ts',
    test: 'no longer counts once that node is one of two voters',
  },
  'migration-awaits-probes': {
    patches: [expression(DISPATCHER, "walker.phase === 'draining' ? 'impossible' : 'wait'", "'wait'")],
    file: 'core/node/test/leader/ownership/failed-migration.test.ts',
    test: 'an aborted transition ends although its migration waits',
  },
  'stop-all-after-maintenance': {
    patches: [
      expression(
        'core/cluster-state/src/replicated/possibly-active.ts',
        '!maintenance.coversInstance(instance, name)',
        'false',
      ),
    ],
    file: 'core/cluster-state/test/replicated/possibly-active.test.ts',
    test: 'unless maintenance=false covers them',
  },
  'election-of-absent-node': {
    patches: [
      expression(
        'core/node/src/local/watchdog-controller.ts',
        '[...replica.state.members.values()]',
        "[...replica.state.members.values()].filter(({ status }) => status !== 'fenced')",
      ),
    ],
    file: 'core/node/test/leader/fencing/watchdog-fencing.test.ts',
    test: 'still outlast the elections of a slow node',
  },
  'missing-previous-voter': {
    patches: [expression('core/status/src/vote-warnings.ts', 'consensus.previousVoters', 'undefined')],
    file: 'core/node/test/authority/two-nodes-leave.test.ts',
    test: 'is named as the missing vote',
  },
  'confirm-previous-voter': {
    patches: [expression('core/node/src/tie/tie-break.ts', '[members, committedMembers]', '[members]')],
    file: 'core/node/test/authority/two-nodes-leave.test.ts',
    test: 'can be confirmed off',
  },
};
