import { isFenceAgent } from '@holdfast/model';
import {
  type CopyReport,
  isStoppedOnPurpose,
  type NodeReport,
  type ResourceReport,
  type StatusReport,
} from '@holdfast/protocol';

/** Whether clients are served. `off`: the resource is not meant to run. */
export type Service = 'up' | 'down' | 'unknown' | 'off';

/** The states of a resource, each with its service. */
const SERVICE_IN = {
  running: 'up',
  /** It serves, while one of several instances starts, stops or changes its role, or while it migrates. */
  changing: 'up',
  /** It serves, but an instance has failed or cannot run, or it runs twice. */
  degraded: 'up',
  starting: 'down',
  stopping: 'down',
  promoting: 'down',
  demoting: 'down',
  stopped: 'down',
  /** It should have a promoted instance, and has none. */
  unpromoted: 'down',
  /** An instance of a globally-unique clone does not run. */
  incomplete: 'down',
  suspended: 'down',
  failed: 'down',
  blocked: 'down',
  unknown: 'unknown',
  /** It is disabled, and has yet to stop. */
  'stop-pending': 'off',
  disabled: 'off',
  'awaiting-ticket': 'off',
  removed: 'off',
} as const satisfies Record<string, Service>;

/** What a resource is doing. README.md lists the states. */
export type ResourceState = keyof typeof SERVICE_IN;

export interface ResourceHealth {
  readonly report: ResourceReport;
  readonly state: ResourceState;
  readonly service: Service;
}

type Instance = Pick<CopyReport, 'role' | 'failed'>;

const STEADY: ReadonlySet<string> = new Set(['Started', 'Promoted', 'Unpromoted']);

/** Assesses a resource. Every view takes from this whether the resource serves clients. */
export function assessResource(
  report: ResourceReport,
  { nodes }: Pick<StatusReport, 'nodes'>,
): ResourceHealth {
  const state = stateOf(report, nodes);
  return { report, state, service: SERVICE_IN[state] };
}

/** Returns whether the resource runs completely, or is not meant to run. */
export function isAsConfigured({ state, service }: ResourceHealth): boolean {
  return state === 'running' || service === 'off';
}

/**
 * Returns whether a resource is reported on no node, although nothing shows that it has stopped. No view may call it
 * stopped, because that invites a start by hand. A blocked one still counts as `down`, so that it raises an alert.
 */
export function mayRunUnseen({ role, nodes, blocked, failed, mayRunOn }: ResourceReport): boolean {
  // Such a resource may only be marked as blocked. One whose agent was never usable is also marked as failed.
  return nodes.length === 0 && (role === 'Unknown' || mayRunOn !== undefined || (blocked && !failed));
}

/** Returns whether the resource is known to run nowhere. */
export function isKnownStopped({ report, state }: ResourceHealth): boolean {
  return report.nodes.length === 0 && state !== 'unknown' && !mayRunUnseen(report);
}

/** Returns whether the resource counts as a service, which excludes fence devices and deleted resources. */
export function isService({ agent, removed }: ResourceReport): boolean {
  return !removed && !isFenceAgent(agent);
}

/** Returns the ids of the fence devices that an operator has disabled. */
export function disabledFenceDevices({ resources }: Pick<StatusReport, 'resources'>): string[] {
  return resources.flatMap(({ id, agent, disabled, removed }) =>
    disabled && !removed && isFenceAgent(agent) ? id : [],
  );
}

/** Returns whether an instance has no start, stop, change of role or migration in progress. */
export function isSteady({ role }: Instance): boolean {
  return STEADY.has(role);
}

/** Returns whether clients can be sent to an instance. */
export function isServing(instance: Instance, { suspended }: Pick<ResourceReport, 'suspended'>): boolean {
  return isSteady(instance) && !instance.failed && !(suspended && instance.role === 'Promoted');
}

/** Returns the instances of a resource. The status of a CIB file has a single role for all instances. */
export function instancesOf({ copies, id, nodes, role, failed }: ResourceReport): readonly CopyReport[] {
  return copies ?? nodes.map((node) => ({ id, node, role, failed }));
}

/** Returns the node that a drill disrupts: that of the first active primitive, or of its promoted instance. */
export function drillNodeOf(reports: readonly ResourceReport[]): string | undefined {
  const active = reports.find(({ nodes }) => nodes.length > 0);
  return active?.copies?.find(({ role }) => role === 'Promoted')?.node ?? active?.nodes[0];
}

function stateOf(report: ResourceReport, nodes: readonly NodeReport[]): ResourceState {
  const instances = instancesOf(report);
  if (report.removed) return 'removed';
  if (report.blocked && !report.isAgentBroken) return 'blocked';
  const intact = instances.filter((each) => !each.failed);
  const isInDoubt = (node: string) =>
    report.exitedOn?.includes(node) || nodes.some((each) => each.name === node && isUnheardOf(each));
  const working = intact.filter(({ node }) => !isInDoubt(node));
  const isUp = serves(report, working);
  if (report.failed) return isUp && !report.disabled && !report.suspended ? 'degraded' : 'failed';
  if (report.suspended) return 'suspended';
  if (isStoppedOnPurpose(report))
    return instances.length > 0 ? 'stop-pending' : report.disabled ? 'disabled' : 'awaiting-ticket';
  if (report.role === 'Unknown' || (!isUp && serves(report, intact))) return 'unknown';
  if (!isUp) return outageOf(report, instances);
  // The service was left as it is, and nothing can tell whether it still works.
  if (report.isAgentBroken) return 'unknown';
  if (report.lacking || report.overlapping || report.exitedOn) return 'degraded';
  return instances.every(isSteady) ? 'running' : 'changing';
}

/** The last report of a node that is lost or silent does not show what runs there now. */
function isUnheardOf({ state }: NodeReport): boolean {
  return state === 'unclean' || state === 'unknown';
}

/** Returns whether these instances, without the others, provide the service. */
function serves(report: ResourceReport, instances: readonly CopyReport[]): boolean {
  // A guest keeps running while it migrates.
  const active = instances.filter((each) => isSteady(each) || each.role === 'Migrating');
  const all = instancesOf(report);
  if (report.role === 'Unknown' || report.missing?.length || report.lacksPromoted) return false;
  if (report.unique && active.length < all.length) return false;
  const needsPromoted = all.some(({ role }) => role === 'Promoted' || role === 'Promoting');
  return needsPromoted ? active.some(({ role }) => role === 'Promoted') : active.length > 0;
}

function outageOf(report: ResourceReport, instances: readonly CopyReport[]): ResourceState {
  const has = (role: CopyReport['role']) => instances.some((each) => each.role === role);
  if (instances.length === 0) return 'stopped';
  if (report.missing?.length) return 'incomplete';
  if (has('Promoting')) return 'promoting';
  if (has('Demoting')) return 'demoting';
  if (report.lacksPromoted && instances.some(isSteady)) return 'unpromoted';
  return has('Starting') ? 'starting' : 'stopping';
}
