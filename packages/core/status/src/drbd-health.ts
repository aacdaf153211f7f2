import type { ReportRegistry } from '@holdfast/cluster-state';
import {
  type LostService,
  type ResourceReport,
  type StatusReport,
  type StatusWarning,
  statusWarning,
  type WarningCode,
  warningFields,
  warningKey,
  warningsOf,
} from '@holdfast/protocol';
import {
  DRBD_FENCING_ADVICE,
  type DrbdFlag,
  type DrbdState,
  drbdResources,
  drbdStateAttribute,
  drbdStateFromText,
  drbdSuccessors,
} from '@holdfast/replication';
import type { StatusView } from './status-view.ts';

/** The state of the DRBD devices, which the agent's exit codes do not show. */
export interface DrbdHealth {
  readonly warnings: readonly StatusWarning[];
  /** Per node, the DRBD resources that no other node could promote if that node were lost. */
  readonly losses: ReadonlyMap<string, readonly LostService[]>;
}

type Condition = Exclude<DrbdFlag, 'current' | 'peer-current'> | 'unknown' | 'peer-missing';
/** A warning's code, the text that follows "DRBD resource NAME", and what to do. */
type Message = readonly [code: WarningCode, fact: string, advice?: string];

const MESSAGES: Readonly<Record<Condition, (nodes: string, name: string) => Message>> = {
  'suspended-for-fencing': (nodes) => [
    'DRBD_SUSPENDED',
    `has suspended I/O on ${nodes} until its peer is fenced or reconnects.`,
    'If fencing fails, power the peer off and confirm that with "holdfast node confirm". ' +
      'If I/O then stays suspended, see docs/drbd.md.',
  ],
  suspended: (nodes, name) => [
    'DRBD_SUSPENDED',
    `has suspended I/O on ${nodes}.`,
    `To see why, run "drbdsetup status ${name}" there.`,
  ],
  'no-quorum': (nodes) => [
    'DRBD_SUSPENDED',
    `has lost DRBD's own quorum on ${nodes}, so its I/O fails.`,
    'Check the peers and the replication links.',
  ],
  'peer-missing': (nodes) => [
    'DRBD_DISCONNECTED',
    `is disconnected from a peer on ${nodes}, but is still connected to an up-to-date one.`,
    'Check the missing peer and its replication link.',
  ],
  standalone: (nodes, name) => [
    'DRBD_STANDALONE',
    `is StandAlone on ${nodes} and does not try to reconnect, usually after a DRBD split brain (see docs/drbd.md).`,
    `If the kernel log shows none, run "drbdadm connect ${name}" there.`,
  ],
  disconnected: (nodes) => [
    'DRBD_DISCONNECTED',
    `is disconnected on ${nodes}: writes are not replicated.`,
    'Check the peer and the replication link.',
  ],
  resyncing: (nodes, name) => [
    'DRBD_RESYNCING',
    `is resynchronizing on ${nodes}.`,
    `To see the progress, run "drbdsetup status ${name}" there.`,
  ],
  diskless: (nodes, name) => [
    'DRBD_DISK_DEGRADED',
    `has no disk on ${nodes}.`,
    `Repair the disk, then run "drbdadm attach ${name}" there.`,
  ],
  inconsistent: (nodes) => [
    'DRBD_DISK_DEGRADED',
    `has inconsistent data on ${nodes} until it resynchronizes from an up-to-date peer.`,
  ],
  outdated: (nodes) => [
    'DRBD_DISK_DEGRADED',
    `may have outdated data on ${nodes} until it connects to an up-to-date peer.`,
  ],
  unfenced: (nodes) => [
    'DRBD_UNFENCED',
    `has no fencing on ${nodes}, so old data could be promoted. The cluster therefore refuses its next promotion there.`,
    `In DRBD's configuration, ${DRBD_FENCING_ADVICE}.`,
  ],
  unknown: (nodes) => [
    'DRBD_STATE_UNKNOWN',
    `is in an unknown state on ${nodes}.`,
    'Check that "drbdsetup events2 --now" lists it there.',
  ],
};

/** Conditions that are reported in any case, because they block even a stop. */
const SUSPENSIONS = ['suspended-for-fencing', 'suspended', 'no-quorum'] as const;
/** Conditions that are reported for running instances only. */
const FAULTS = [
  'standalone',
  'disconnected',
  'peer-missing',
  'resyncing',
  'diskless',
  'inconsistent',
  'outdated',
  'unfenced',
  'unknown',
] as const;
/** An instance that is starting or stopping is disconnected for a moment without any fault. */
const RUNNING: ReadonlySet<string> = new Set(['Started', 'Unpromoted', 'Promoting', 'Promoted', 'Demoting']);
const NO_SUCCESSOR = 'no DRBD secondary is connected and up to date';
const NO_FENCING = 'DRBD has no fencing on the secondary';

/** Derives warnings and failover risks from the DRBD states that the nodes have published. */
export function drbdHealth(
  { replica }: StatusView,
  registry: Pick<ReportRegistry, 'current'>,
  resources: readonly ResourceReport[],
): DrbdHealth {
  const warnings: StatusWarning[] = [];
  const losses = new Map<string, LostService[]>();
  for (const [id, name] of drbdResources(replica.state.configuration.configuration)) {
    const states = new Map<string, DrbdState | undefined>();
    for (const { name: node, status, incarnation } of replica.state.members.values()) {
      if (status !== 'admitted') continue;
      const attributes = registry.current(node, incarnation)?.attributes;
      states.set(node, drbdStateFromText(attributes?.[drbdStateAttribute(id)]));
    }
    for (const [node, state] of states) warnings.push(...suspensionWarnings(id, name, node, state));
    const instances = resources.find((each) => each.id === id)?.copies ?? [];
    const running = instances.filter(({ node, role }) => states.has(node) && RUNNING.has(role));
    const nodes = running.map(({ node }) => node).sort();
    for (const fault of FAULTS) {
      const affected = nodes.filter((node) => hasFault(states.get(node), fault));
      if (affected.length > 0) warnings.push(drbdWarning(fault, id, name, affected));
    }
    for (const { node, role } of running) {
      const successors = drbdSuccessors(node, nodes, (each) => states.get(each));
      if (role !== 'Promoted' || successors.some((each) => !hasFault(states.get(each), 'unfenced'))) continue;
      losses.set(node, [
        ...(losses.get(node) ?? []),
        { resource: id, unpromoted: true, reason: successors.length > 0 ? NO_FENCING : NO_SUCCESSOR },
      ]);
    }
  }
  return { warnings, losses };
}

/** With three or more nodes, such as two and a diskless tiebreaker, a lost peer need not end replication. */
function hasFault(state: DrbdState | undefined, fault: (typeof FAULTS)[number]): boolean {
  if (state === undefined || fault === 'unknown') return state === undefined && fault === 'unknown';
  if (fault !== 'disconnected' && fault !== 'peer-missing') return state.includes(fault);
  return state.includes('disconnected') && state.includes('peer-current') === (fault === 'peer-missing');
}

/** Flags a resource report if one of the warnings says that its I/O is suspended. */
export function withSuspension(report: ResourceReport, warnings: readonly StatusWarning[]): ResourceReport {
  const isSuspended = warnings.some(
    ({ code, resources }) => code === 'DRBD_SUSPENDED' && resources.includes(report.id),
  );
  return isSuspended ? { ...report, suspended: true } : report;
}

/**
 * Adds this node's own suspended devices to a status. DRBD suspends I/O when it loses its peer, which is just when a
 * node of a two-node cluster has no leader to report it.
 */
export function withOwnSuspensions(
  status: StatusReport,
  { replica, options }: StatusView,
  attributeOf: (name: string) => string | undefined,
): StatusReport {
  const own = [...drbdResources(replica.state.configuration.configuration)].flatMap(([id, name]) =>
    suspensionWarnings(id, name, options.name, drbdStateFromText(attributeOf(drbdStateAttribute(id)))),
  );
  if (own.length === 0) return status;
  const isOwn = (warning: StatusWarning) =>
    warning.nodes.includes(options.name) && own.some((each) => warningKey(each) === warningKey(warning));
  const others = warningsOf(status).filter((each) => !isOwn(each));
  return {
    ...status,
    resources: status.resources.map((each) => withSuspension(each, own)),
    ...warningFields([...own, ...others]),
  };
}

function suspensionWarnings(id: string, name: string, node: string, state: DrbdState = []): StatusWarning[] {
  return SUSPENSIONS.filter((flag) => state.includes(flag)).map((flag) =>
    drbdWarning(flag, id, name, [node]),
  );
}

function drbdWarning(
  condition: Condition,
  id: string,
  name: string,
  nodes: readonly string[],
): StatusWarning {
  const [code, fact, advice] = MESSAGES[condition](nodes.join(' and '), name);
  const text = `DRBD resource ${name || `of ${id}`} ${fact}`;
  return statusWarning(code, text, { resources: [id], nodes, ...(advice && { advice }) });
}
