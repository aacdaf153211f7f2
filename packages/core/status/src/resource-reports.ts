import {
  assessOwnership,
  hasArrived,
  openMigrations,
  possiblyActiveOn,
  type ReplicatedState,
  shutdownLocks,
  unprobedOn,
  whyUnusable,
} from '@holdfast/cluster-state';
import { bundleOfPart, type GraphAction, ownershipSubject, promotedOwnership } from '@holdfast/model';
import {
  blockedByFormerNames,
  heldBy,
  inertPrimitives,
  type PlannedRetry,
  type PolicyAnswer,
  renamedClonesOn,
} from '@holdfast/planning';
import { type InstanceState, summarizeResource } from '@holdfast/policy-engine';
import type { FailureReport, LostService, ResourceReport } from '@holdfast/protocol';
import { executingNode } from '@holdfast/transition';
import type { LeaderView } from './leader-view.ts';
import type { InstancesByResource } from './resource-state-cache.ts';
import type { StatusView } from './status-view.ts';

/** The inputs for the resource reports, keyed by primitive id. */
export interface ResourceFacts {
  readonly primitives: ReadonlyMap<
    string,
    { readonly parents: readonly string[]; readonly prefersAvailability?: boolean }
  >;
  /** Ids of the bundles, whose containers are not primitives in the configuration. */
  readonly bundles: readonly string[];
  readonly found: InstancesByResource;
  /** Resources that may still be running on a lost node. */
  readonly held: ReadonlySet<string>;
  /** The nodes that are lost and not fenced. @default none */
  readonly lost?: readonly string[];
  /** Per resource, a lost node that has not probed it, and whether that blocks only its promotion. @default none */
  readonly unprobed?: ReadonlyMap<string, { readonly node: string; readonly promotedRole: boolean }>;
  /** Resources that keep running on a node that left in maintenance. */
  readonly away: ReadonlySet<string>;
  /** Per resource, the nodes on which it may be active although it is not reported as active there. @default none */
  readonly unreported?: ReadonlyMap<string, readonly string[]>;
  /** Per resource, the nodes on which its process has exited while no monitor ran. @default none */
  readonly exited?: ReadonlyMap<string, readonly string[]>;
  /** Starts that the start gate refused, with the reason. */
  readonly refused: ReadonlyMap<string, string>;
  /** Resources that an absent node may run under another name. @default none */
  readonly renamed?: ReadonlySet<string>;
  /** Whether `stop-removed-resources` is false. @default false */
  readonly keepsRemoved?: boolean;
  /** Per resource, the node that is down and to which `shutdown-lock` reserves it. @default none */
  readonly locked?: ReadonlyMap<string, string>;
  /** Instances whose live migration has started and is not complete. @default none */
  readonly migrating?: ReadonlySet<string>;
  /** Resources that never ran and cannot run, with the agent's reason. */
  readonly unusable: ReadonlyMap<string, string>;
  /** Resources whose agent cannot run on some node. @default none */
  readonly brokenAgents?: ReadonlySet<string>;
  /** Per primitive whose start is waiting, a description of what it waits for. */
  readonly waits: ReadonlyMap<string, string>;
  /** Returns the next automatic retry of a resource, or undefined if there is none. */
  readonly nextRetry: (resource: string) => PlannedRetry | undefined;
  /** Why each resource is stopped or blocked, according to the last transition. */
  readonly reasons: Readonly<Record<string, string>>;
  /** For the `reasons` that list every node: their text split by node, and the remedy. @default none */
  readonly unplaced?: PolicyAnswer['unplaced'];
  /** Per primitive, the disabled one on which it depends. @default none */
  readonly awaitedResources?: PolicyAnswer['awaitedResources'];
  /** Instances of globally-unique clones. @default none */
  readonly uniqueInstances?: readonly string[];
  /** Postponed moves and restarts of running resources, with what they wait for. */
  readonly postponed: ReadonlyMap<string, string>;
}

/** Returns the leader's report on each resource. */
export function resourceReports(
  { replica, wallMs }: StatusView,
  leadership: LeaderView,
  failures: readonly FailureReport[],
): ResourceReport[] {
  const { kept, retries } = leadership.planner;
  const { resources } = replica.state.configuration.configuration;
  const renamed = blockedByFormerNames(replica.state, replica.facts, ['left', 'lost']);
  const inert = new Map(inertPrimitives(replica.state.configuration.configuration));
  const unplaced = Object.entries(kept[0]?.answer.unplaced ?? {}).filter(([id]) => !inert.has(id));
  return reportResources({
    primitives: replica.facts.primitives,
    bundles: resources.filter(({ kind }) => kind === 'bundle').map(({ id }) => id),
    found: leadership.reading.latest().instances,
    held: heldBy(replica.state, replica.facts, 'lost'),
    lost: [...replica.state.members.values()].flatMap(({ name, status }) => (status === 'lost' ? name : [])),
    unprobed: unprobedResources(replica),
    away: heldBy(replica.state, replica.facts, 'left'),
    unreported: unreportedInstances(replica, leadership),
    exited: exitedInstances(replica.state, leadership.reports),
    refused: new Map([
      ...keptBehindFabric(replica),

      ...leadership.current.refused,
      ...[...renamed].map(
        ([id, { node, instance }]) =>
          [
            id,
            `it may still be active on ${node} as ${instance.replace(promotedOwnership(''), '')}`,
          ] as const,
      ),
    ]),
    renamed: new Set(renamed.keys()),
    keepsRemoved: !replica.facts.value('stop-removed-resources'),
    locked: new Map(
      shutdownLocks(replica.state, replica.facts, wallMs)
        .filter(({ member }) => member.status === 'left')
        .map(({ resource, member }) => [resource, member.name]),
    ),
    migrating: migratingInstances(replica.state, leadership.reports),
    unusable: unusableResources(replica.state, leadership.reports),
    brokenAgents: new Set(
      failures.flatMap((each) => (each.isAgentBroken ? ownershipSubject(each.resource).resource : [])),
    ),
    waits: startsThatWait(leadership.current.waits()),
    nextRetry: (resource) => retries.next(resource),
    reasons: { ...kept[0]?.answer.reasons, ...Object.fromEntries(inert) },
    unplaced: Object.fromEntries(unplaced),
    awaitedResources: kept[0]?.answer.awaitedResources,
    uniqueInstances: kept[0]?.answer.uniqueInstances ?? [],
    postponed: postponedMoves(replica.state, kept[0]?.answer),
  });
}

function unprobedResources({ state, facts }: StatusView['replica']): NonNullable<ResourceFacts['unprobed']> {
  const found = [...state.members.keys()].flatMap((node) =>
    unprobedOn(state, facts, node).map((name) => ({ node, ...ownershipSubject(name) })),
  );
  return new Map(found.toReversed().map((each) => [each.resource, each]));
}

/** Fabric fencing leaves a node the instances that do not depend on the fabric (rule 18). */
function keptBehindFabric({ state, facts }: StatusView['replica']): [string, string][] {
  return [...state.members.values()].flatMap(({ name, status }) =>
    [...(status === 'fenced' ? state.ownershipRecords.heldAt(name) : [])]
      .filter((each) => facts.isExclusive(each) && !facts.prefersAvailability(each))
      .map((instance): [string, string] => [
        ownershipSubject(instance).resource,
        `it may still be active on ${name}`,
      ]),
  );
}

function unreportedInstances(
  { state, facts }: StatusView['replica'],
  { reports, reading }: LeaderView,
): Map<string, string[]> {
  const { instances } = reading.latest();
  const found = new Map<string, string[]>();
  for (const { name, status, incarnation } of state.members.values()) {
    const entry = status === 'admitted' ? reports.current(name, incarnation) : undefined;
    const renamed = status === 'left' || status === 'lost' ? renamedClonesOn(state, facts, name) : [];
    for (const ownershipName of [...possiblyActiveOn(state, facts, name), ...renamed]) {
      const { resource } = ownershipSubject(ownershipName);
      if (instances.get(resource)?.some(({ node }) => node === name)) continue;
      if (entry && assessOwnership(entry, ownershipName) === 'released') continue;
      const nodes = found.get(resource) ?? [];
      if (!nodes.includes(name)) found.set(resource, [...nodes, name]);
    }
  }
  return found;
}

function exitedInstances(state: ReplicatedState, registry: LeaderView['reports']): Map<string, string[]> {
  const found = new Map<string, string[]>();
  for (const { name, incarnation } of state.members.values())
    for (const { id, exited } of registry.current(name, incarnation)?.histories.values() ?? []) {
      if (!exited) continue;
      const { resource } = ownershipSubject(id);
      found.set(resource, [...(found.get(resource) ?? []), name]);
    }
  return found;
}

function startsThatWait(waits: ReadonlyMap<GraphAction, GraphAction>): Map<string, string> {
  const found = new Map<string, string>();
  for (const [action, awaited] of waits) {
    if (action.operation !== 'start' || action.resource === undefined) continue;
    const what = awaited === action ? `its start-delay on ${executingNode(action)}` : describeAction(awaited);
    found.set(ownershipSubject(action.resource.id).resource, `waits for ${what}`);
  }
  return found;
}

/** Describes the moves and restarts that the last transition postpones until a fencing or a repair. */
function postponedMoves({ members }: ReplicatedState, answer: PolicyAnswer | undefined): Map<string, string> {
  const kept = Object.entries(answer?.kept ?? {});
  const found = new Map(
    kept.map(([resource, reason]) => [resource, `it is left as it is, because ${reason}`]),
  );
  for (const [resource, { plan, fencing }] of Object.entries(answer?.postponed ?? {})) {
    const open = fencing.filter((name) => members.get(name)?.status !== 'fenced');
    if (open.length > 0) found.set(resource, `${plan} waits for the fencing of ${open.join(', ')}`);
  }
  return found;
}

function describeAction(action: GraphAction): string {
  const { operation, resource, attributes } = action;
  const node = executingNode(action);
  if (operation === 'stonith') return `the fencing of ${node}`;
  const what = operation === 'monitor' && (attributes.CRM_meta_interval ?? '0') === '0' ? 'probe' : operation;
  return resource === undefined ? `${what} on ${node}` : `the ${what} of ${resource.id} on ${node}`;
}

function migratingInstances(state: ReplicatedState, registry: LeaderView['reports']): Set<string> {
  const found = new Set<string>();
  for (const [instance, { node, from }] of openMigrations(state)) {
    const [target, source] = [node, from.node].map((name) => registry.get(name)?.histories.get(instance));
    const hasBegun = source?.operations.some(({ operation }) => operation === 'migrate_to') ?? false;
    if (hasBegun && !(target && hasArrived(target))) found.add(instance);
  }
  return found;
}

function unusableResources(state: ReplicatedState, registry: LeaderView['reports']): Map<string, string> {
  const found = new Map<string, string>();
  for (const member of state.members.values()) {
    const entry = registry.current(member.name, member.incarnation);
    if (member.status !== 'admitted' || !entry) continue;
    for (const history of entry.histories.values()) {
      const why = whyUnusable(state, member, entry, history);
      if (why !== undefined) found.set(ownershipSubject(history.id).resource, why);
    }
  }
  return found;
}

/** Builds the resource reports: the state that the policy engine found, and why a resource is not running. */
export function reportResources(facts: ResourceFacts): ResourceReport[] {
  const { primitives, found } = facts;
  const unique = new Set(facts.uniqueInstances);
  const barred = barredInstances(facts);
  const reports = [...primitives].map(([id, { parents }]) => {
    const instances = (found.get(id) ?? []).map((each) =>
      each.pending === null && !each.failed && facts.migrating?.has(each.id)
        ? { ...each, pending: 'migrate_from' }
        : each,
    );
    const report = explained(reportOf(id, parents, instances), facts);
    const missing = report.nodes.length === 0 ? [] : missingOf(instances, unique, facts);
    if (!instances.some((each) => unique.has(each.id))) return withLacking(report, instances, barred);
    return { ...report, unique: true as const, ...(missing.length > 0 && { missing }) };
  });
  for (const [id, instances] of found) {
    if (primitives.has(id)) continue;
    const isActive = instances.some(({ node }) => node !== null);
    const bundle = bundleOfPart(id);
    if (bundle !== undefined && facts.bundles.includes(bundle)) {
      if (isActive || instances.some(({ removed }) => !removed))
        reports.push(withLacking(explained(reportOf(id, [bundle], instances), facts), instances, barred));
      continue;
    }
    if (!isActive) continue;
    const report = reportOf(id, [], instances);
    if (facts.bundles.some((each) => id.startsWith(`${each}-`))) reports.push(report);
    else reports.push({ ...report, removed: true, reason: whyStillThere(report, facts) });
  }
  return reports;
}

/** Returns each primitive's unplaced instances that a failure bars from a node. Only they have a remedy. */
function barredInstances({ unplaced = {} }: ResourceFacts): ReadonlyMap<string, readonly string[]> {
  const barred = Object.keys(unplaced).filter((id) => unplaced[id]?.remedy);
  return Map.groupBy(barred, (id) => ownershipSubject(id).resource);
}

function withLacking(
  report: ResourceReport,
  instances: readonly InstanceState[],
  barred: ReadonlyMap<string, readonly string[]>,
): ResourceReport {
  const stopped = instances.filter(({ node, disabled, removed }) => node === null && !disabled && !removed);
  const lacking = Math.min(stopped.length, barred.get(report.id)?.length ?? 0);
  return lacking === 0 ? report : { ...report, lacking };
}

/** Returns the unique clone instances that should run but do not. No other instance does their work. */
function missingOf(
  instances: readonly InstanceState[],
  unique: ReadonlySet<string>,
  facts: ResourceFacts,
): LostService[] {
  return instances
    .filter(({ id, node, disabled, removed }) => unique.has(id) && node === null && !disabled && !removed)
    .map(({ id }) => ({ resource: id, ...plannedReason(id, facts) }));
}

function whyStillThere({ managed }: ResourceReport, { keepsRemoved }: ResourceFacts): string {
  if (managed) return 'it was deleted and is being stopped';
  if (keepsRemoved)
    return 'it was deleted, and keeps running unmanaged because stop-removed-resources is false';
  return 'it was deleted, and will be stopped once it is managed again';
}

function explained(report: ResourceReport, facts: ResourceFacts): ResourceReport {
  const { id, role } = report;
  const { held, away, refused } = facts;
  const mayRunOn = facts.unreported?.get(id)?.filter((node) => !report.nodes.includes(node)) ?? [];
  const exitedOn = report.nodes.filter((node) => facts.exited?.get(id)?.includes(node));
  const exit =
    exitedOn.length > 0
      ? `its process exited on ${exitedOn.join(', ')}, where it is not monitored`
      : undefined;
  const isHeld = held.has(id);
  const isRenamed = facts.renamed?.has(id) === true;
  const isAway = away.has(id) && !isRenamed;
  const unusable = role === 'Stopped' ? facts.unusable.get(id) : undefined;
  const unprobed = facts.unprobed?.get(id) ?? facts.unprobed?.get(bundleOfPart(id) ?? '');
  const lacksRole = unprobed?.promotedRole ? role !== 'Promoted' : role === 'Stopped' || report.failed;
  const unknownOn = lacksRole && report.managed && !report.disabled ? unprobed?.node : undefined;
  const blocked =
    report.blocked || isHeld || unknownOn !== undefined || refused.has(id) || unusable !== undefined;
  const isAgentBroken = report.blocked && !report.failed && !isHeld && facts.brokenAgents?.has(id);
  const absent = isHeld
    ? heldReason([...report.nodes, ...mayRunOn].filter((node) => facts.lost?.includes(node)))
    : isAway
      ? 'it keeps running, unmanaged, on a node whose daemon was stopped in maintenance'
      : undefined;
  const why = (): Reason & Partial<Pick<ResourceReport, 'role'>> => {
    const reason = absent ?? refused.get(id) ?? unusable ?? lockReason(report, facts);
    if (reason !== undefined) return { reason };
    if (unknownOn !== undefined)
      return { reason: `it may be running on ${unknownOn}, which is lost and has not probed it` };
    if (isAgentBroken) return { reason: 'it is left alone until its agent is repaired' };
    const waits = facts.waits.get(id);
    if (waits !== undefined) return { reason: waits, reasonParts: { waiting: true } };
    const planned = plannedReason(id, facts, facts.nextRetry(id));
    if (planned.reason || mayRunOn.length === 0 || !facts.primitives.get(id)?.prefersAvailability)
      return planned;
    const where = mayRunOn.join(', ');
    return {
      role: 'Unknown',
      reason: `it may run on ${where}, and is taken over when no address of it answers`,
    };
  };
  const { awaitedResources = {} } = facts;
  const isIdle = role === 'Stopped' && !blocked && !report.failed && mayRunOn.length === 0;
  const awaitsResource = isIdle && Object.hasOwn(awaitedResources, id) ? awaitedResources[id] : undefined;
  return {
    ...report,
    ...(awaitsResource && { awaitsResource }),
    failed: report.failed || unusable !== undefined,
    blocked,
    ...(isAgentBroken && { isAgentBroken }),
    ...(exitedOn.length > 0 && { exitedOn }),
    ...(mayRunOn.length > 0 ? { mayRunOn } : {}),
    ...(role === 'Stopped' || blocked || isAway
      ? why()
      : { reason: exit ?? facts.postponed.get(id) ?? null }),
  };
}

function heldReason(lost: readonly string[]): string {
  const nodes = [...new Set(lost)];
  if (nodes.length === 0) return 'it may still be running on a lost node that has not been fenced';
  const state = nodes.length === 1 ? 'is lost and has' : 'are lost and have';
  return `it may still be running on ${nodes.join(', ')}, which ${state} not been fenced`;
}

function lockReason(
  { id, disabled }: ResourceReport,
  { locked, primitives }: ResourceFacts,
): string | undefined {
  const node = locked?.get(id);
  if (node === undefined || disabled) return undefined;
  const [top = id] = primitives.get(id)?.parents ?? [];
  const remedy = `start ${node}, or run: holdfast resource refresh ${top} ${node}`;
  return `shutdown-lock reserves it for ${node}, which was shut down; ${remedy}`;
}

type Reason = Pick<LostService, 'reason' | 'reasonParts'>;

/** The policy engine's reason why a resource does not run. The next retry is named before the remedy. */
function plannedReason(id: string, { reasons, unplaced }: ResourceFacts, next?: PlannedRetry): Reason {
  const reason = reasons[id];
  if (reason === undefined) return {};
  const { remedy = '', ...parts } = unplaced?.[id] ?? {};
  if (next === undefined) return unplaced?.[id] ? { reason, reasonParts: parts } : { reason };
  const retry =
    next.obstacle === undefined
      ? `next retry in ${Math.ceil(next.inMs / 1000)} s on ${next.nodes.join(', ')}`
      : `not retried automatically while ${next.obstacle}`;
  const cause = reason.slice(0, reason.length - remedy.length);
  return { reason: `${cause} (${retry})${remedy}`, reasonParts: { ...parts, retry } };
}

function reportOf(
  id: string,
  parents: readonly string[],
  instances: readonly InstanceState[],
): ResourceReport {
  return { ...summarizeResource(id, parents, instances), reason: null };
}
