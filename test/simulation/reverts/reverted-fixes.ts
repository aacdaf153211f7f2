import { expression, type Patch } from './patches.ts';

/** A safety fix, the patches that revert it, and the finding that the simulator must then report. */
export interface RevertedFix {
  readonly patches: readonly Patch[];
  /** Matches "CHECKER: message". */
  readonly finding: RegExp;
  /** The first seed of the operator mode that produces the finding. It is tried first, and may be out of date. */
  readonly seed: number;
}

const RUNS_TWICE = /^(S1-exclusive|S2-fence-before-recover|S5-log|S6-one-leader|S10-proof)/;
const WITNESS = 'core/node/src/authority/witness-protocol.ts';
const AUTONOMY = 'core/node/src/authority/autonomy.ts';
const EXECUTOR = 'core/operations/src/operation-executor.ts';
const FACTS = 'shared/model/src/configuration/configuration-facts.ts';
const QUORUM_LOSS = 'core/node/src/local/quorum-loss.ts';
const WATCHDOG_FENCING = 'core/node/src/leader/fencing/watchdog-fencing.ts';
export const NO_CLONE_LIMITS = expression(FACTS, 'unique ? 1 : max', 'unique ? 1 : Infinity');
/** The policy engine waits for what a lost node owns, so a wrong limit alone starts nothing too early. */
export const NO_LOST_INSTANCES = expression(
  'core/planning/src/engine-input/cluster-view.ts',
  "cause !== 'lost' || !facts.prefersAvailability(id)",
  "cause !== 'lost' || (!facts.prefersAvailability(id) && facts.primitives.get(id)?.exclusive === true)",
);
export const NO_RETIRED_IN_SNAPSHOT = expression(
  'core/cluster-state/src/replicated/replicated-state.ts',
  'data.retired',
  '[]',
);

export const REVERTED_FIXES: Readonly<Record<string, RevertedFix>> = {
  'tie-topology': {
    patches: [
      expression(
        'core/fencing/src/fence-service.ts',
        'this.#ports.setup.attributesOf(target)',
        'requester.isTie ? new Map() : this.#ports.setup.attributesOf(target)',
      ),
    ],
    finding: RUNS_TWICE,
    seed: 8,
  },
  'maintenance-dependents': {
    patches: [
      expression(
        'core/planning/src/engine-input/cluster-view.ts',
        "absentState(options, name, 'left')",
        'offlineState(name)',
      ),
    ],
    finding: /^L6-stop-cause: .* stop of web.* without a cause/,
    seed: 65,
  },
  'maintenance-quorum-loss': {
    patches: [
      expression(
        AUTONOMY,
        '!this.#maintenance.coversInstance(instance, this.#replica.consensus.self)',
        'true',
      ),
    ],
    finding: /^L6-stop-cause: .* which is unmanaged/,
    seed: 2,
  },
  'rename-promoted': {
    patches: [
      expression(
        'core/cluster-state/src/replicated/retired-resources.ts',
        'ownershipRecordsOf(retired, ownershipRecords)',
        "retired.top.kind === 'clone' ? [] : ownershipRecordsOf(retired, ownershipRecords)",
      ),
    ],
    finding: /^S[12]-.* db#promoted /,
    seed: 92,
  },
  'shutdown-tie': {
    patches: [
      expression(AUTONOMY, 'this.#lifecycle.isShuttingDown', 'false'),
      expression('core/node/src/tie/tie-precedence.ts', 'members.get(name)?.leaving !== true', 'true'),
    ],
    finding: /^L6-reset-cause: .* is shutting down/,
    seed: 12,
  },
  'endless-holding': {
    patches: [
      NO_RETIRED_IN_SNAPSHOT,
      {
        file: 'core/node/src/leader/ownership/ownership-tracker.ts',
        original: 'if (hasRecord(entry, instance)) return false;',
        replacement: `if (hasRecord(entry, instance)) return false;
          if (REVERTED && !this.#context.replica.state.retired.get(ownershipSubject(instance).resource)) return false;`,
      },
    ],
    finding: /^L6-reset-cause: .* runs nothing, and its shutdown failed/,
    seed: 191,
  },
  'witness-not-atomic': {
    patches: [
      expression(WITNESS, 'yield* hasOneWinner(each)', 'true'),
      {
        // A successful create counts as a win, unless the markers have been deleted.
        file: WITNESS,
        original: 'const body = claimOf(client);',
        replacement: `const body = claimOf(client);
          if (REVERTED && !(yield* read(voters.map((voter) => markerOf(object, voter)))).includes(undefined)) {
            const [created] = yield* send([{ method: 'create', name, body }]);
            if (created.status === 'done') return { owner: client.self };
          }`,
      },
    ],
    finding: RUNS_TWICE,
    seed: 211,
  },
  'witness-deleted': {
    patches: [
      expression(
        WITNESS,
        'yield* read([markerOf(object, other)])',
        '(yield* read([markerOf(object, other)])).map((each) => each ?? OPEN)',
      ),
      expression(WITNESS, 'stored.every((body) => body !== undefined && body !== OPEN)', 'true'),
    ],
    finding: RUNS_TWICE,
    seed: 32,
  },
  'stale-ticket': {
    patches: [expression('core/node/src/tickets/ticket-revoker.ts', '!isVouchedFor', 'false')],
    finding: /^S1-ticket/,
    seed: 2,
  },
  'remote-node': {
    patches: [
      expression('core/requests/src/unsupported-error.ts', '!Array.isArray(operations)', 'true'),
      expression(
        'core/planning/src/pipeline.ts',
        'withoutUnsupported(input, state.configuration.configuration)',
        'input',
      ),
      expression(
        'core/node/src/leader/fencing/transition-fencing.ts',
        '!replica.state.members.has(target)',
        'false',
      ),
    ],
    finding: /^L6-reset-cause: .* not a member/,
    seed: 9,
  },
  'start-retries': {
    patches: [
      expression(
        'core/node/src/leader/transitions/transition-planner.ts',
        'clearFailures(context, { resource, node }, true)',
        'clearFailures(context, { resource }, true)',
      ),
    ],
    finding: /^L6-stop-cause: .* stop of vip.* without a cause/,
    seed: 14,
  },
  'interrupted-migration': {
    patches: [
      expression('core/cluster-state/src/reports/interrupted-migrations.ts', 'from === undefined', 'true'),
    ],
    finding: /^L7-status-truth: .* vm runs nowhere/,
    seed: 14,
  },
  'failed-migration': {
    patches: [expression('core/operations/src/follow-up-runs.ts', 'needsCheck(running, result)', 'false')],
    finding: /^L6-stop-cause: .* stop of vm.* without a cause/,
    seed: 49,
  },
  'unfinished-migration': {
    patches: [
      expression('core/planning/src/graph/migration-graph.ts', 'sources.size === 0', 'true'),
      expression('core/planning/src/migration-holds.ts', 'this.#pinned.size === 0', 'true'),
    ],
    finding: /^L6-stop-cause: .* stop of vm.* without a cause/,
    seed: 294,
  },
  'implied-unique': {
    patches: [
      expression(
        FACTS,
        'resolveClone(top, undefined, context)',
        `{ ...resolveClone(top, undefined, context), ...(top.id === 'workers' && !JSON.stringify(top.meta).includes('globally-unique') && { unique: false, max: Infinity }) }`,
      ),
      NO_LOST_INSTANCES,
    ],
    finding: /^S[12]-.* worker:/,
    seed: 2,
  },
  'promoted-limit': {
    patches: [
      expression(FACTS, 'placed?.promotedMax', 'placed && placed.promotedMax > 1 ? Infinity : 1'),
      NO_LOST_INSTANCES,
    ],
    finding: /^S[12]-.* db#promoted /,
    seed: 107,
  },
  'watchdog-all-instances': {
    patches: [
      { file: QUORUM_LOSS, original: 'stopsAll ||', replacement: '(REVERTED ? hasLostTicket : stopsAll) ||' },
      expression(
        'core/node/src/local/local-node.ts',
        'this.operations.slots.possiblyActive()',
        'this.operations.slots.possiblyActive().filter((id) => this.#context.replica.facts.isExclusive(id))',
      ),
    ],
    finding: /^S10-proof: .*watchdog.* was not reset and runs (?!nothing)/,
    seed: 20,
  },
  'watchdog-reset-claim': {
    patches: [expression(WATCHDOG_FENCING, 'wait.acknowledgedMs === undefined', 'false')],
    finding: /^S10-proof: .* was not reset and runs nothing/,
    seed: 10,
  },
  'watchdog-is-fencing': {
    patches: [expression(WATCHDOG_FENCING, "facts.value('fencing-watchdog-timeout') > 0", 'false')],
    finding: /^L1-settles: .* after a fatal failure/,
    seed: 67,
  },
  'watchdog-election': {
    patches: [
      expression('core/node/src/local/watchdog-controller.ts', 'this.#promisedMs - this.#armedMs', '0'),
    ],
    finding: /^L6-reset-cause: the watchdog .* healthy/,
    seed: 4,
  },
  'recorded-timing': {
    patches: [
      expression(
        'core/node/src/permissions/may-release.ts',
        'sinceMs + leaseOf(state, name)',
        'sinceMs + Math.min(...[...state.members.keys()].map((each) => leaseOf(state, each)))',
      ),
      // The lengthened watchdog timeout also covers a longer lease.
      expression(
        'core/node/src/local/watchdog-controller.ts',
        'Math.max(timing.detectionMs, ...others)',
        '0',
      ),
    ],
    finding: /^S10-proof: .*watchdog/,
    seed: 10,
  },
  'inherited-instances': {
    patches: [expression('core/operations/src/resource-slots.ts', '[...own, ...this.inherited()]', 'own')],
    finding: /^S1-ticket: .* expired/,
    seed: 111,
  },
  'revoke-lost-node': {
    patches: [
      expression(
        'core/status/src/tickets/ticket-reports.ts',
        'possiblyActiveOn(state, facts, name)',
        'possiblyActiveOn(state, facts, name).filter((each) => facts.isExclusive(each))',
      ),
    ],
    finding: /^S1-ticket: .* released/,
    seed: 13,
  },
  'stop-all-lost-node': {
    patches: [expression('core/node/src/shutdown-controller.ts', 'reported ?? this.#unconfirmed()', '[]')],
    finding: /^L7-cluster-stop/,
    seed: 69,
  },
  'stop-all-late-daemon': {
    patches: [
      {
        file: 'core/node/src/leader/nodes/admissions.ts',
        original: 'if (this.#isStoppingAll)',
        replacement: 'if (!REVERTED && this.#isStoppingAll)',
      },
      // Every clean exit counts as the stop of the cluster.
      expression(
        'core/node/src/shutdown-controller.ts',
        'clean && replica.state.stopAll',
        "clean && lifecycle.state === 'stoppingAll'",
      ),
    ],
    finding: /^L7-cluster-stop/,
    seed: 29,
  },
  'reload-beside-kernel': {
    // A reload needs only an instance that is active when it is requested.
    patches: [
      expression(
        EXECUTOR,
        'whyRefused(this.#facts, known, job, nowMs)',
        "job.operation === 'reload' && known?.activeSince ? undefined : whyRefused(this.#facts, known, job, nowMs)",
      ),
      expression(
        EXECUTOR,
        'whyRefused(this.#facts, slot, job, nowMs)',
        "job.operation === 'reload' ? undefined : whyRefused(this.#facts, slot, job, nowMs)",
      ),
      expression(EXECUTOR, 'this.#followUps.probesFirst(slot)', 'false'),
    ],
    finding: RUNS_TWICE,
    seed: 1,
  },
  'role-from-last-record': {
    // A reload forgets a promotion that has exited with 190.
    patches: [
      expression(
        'core/operations/src/operation-history.ts',
        'recordedReload(this.#role)',
        "this.#records.get(id + '_last_0')?.rcCode === OCF.degraded ? 'start' : recordedReload(this.#role)",
      ),
    ],
    finding: RUNS_TWICE,
    seed: 10,
  },
};
