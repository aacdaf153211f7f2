import { ADDRESS_AGENTS, type Configuration, INFINITY_SCORE } from '@holdfast/model';
import {
  crashLoopAttribute,
  delayedStarts,
  FAILURE_SOURCES,
  failCount,
  nodeProblem,
  type PolicyResult,
  type ResourceInstance,
  Role,
  SAME_OUTAGE_SECONDS,
} from '@holdfast/policy-engine';
import { parseStreak, streakAttribute } from '../restart-rule.ts';

/** The ban source for a failed stop, which is never retried automatically. */
const STOP_FAILED = 'stop failed';

/** The nodes from which only its failures keep a resource that does not run. */
export interface Exhaustion {
  readonly nodes: readonly string[];
  /** The nodes on which it last failed well before its newest streak began. Its group may have to move there. */
  readonly earlier: readonly string[];
  /** The other nodes on which it has failed. It can start there only if the resources that it runs with move too. */
  readonly elsewhere?: readonly string[];
}

/**
 * Returns the resources that should run but have failed on every eligible node, or wait in a crash loop on the last
 * one. Nodes that are down or banned for another reason are not eligible: a group member, for example, may run only
 * with the rest of its group. A running resource is included if its old failures keep a dependent down.
 */
export function exhaustedResources({ state, explanation }: PolicyResult): Record<string, Exhaustion> {
  const delayed = new Set(delayedStarts(state).map(({ instance }) => instance));
  const down = explanation.filter(
    ({ resource, nodes }) => delayed.has(resource) || !nodes.some(({ chosen }) => chosen),
  );
  if (down.length === 0) return {};
  const instances = new Map(state.allResources.map((each) => [each.id, each]));
  const found: Record<string, Exhaustion> = {};
  for (const { resource: id, nodes } of down) {
    const instance = instances.get(id);
    if (!instance?.managed || instance.removed) continue;
    const resource = instance.unique ? id : instance.configured.id;
    const available = nodes.filter(({ node, chosen }) => {
      const { online, unclean, shutdown, standby, maintenance } = state.nodesByName.get(node) ?? {};
      return !chosen && online && !unclean && !shutdown && !standby && !maintenance;
    });
    const bans = available.map(({ node, contributions }) => ({
      node,
      sources: contributions.filter(({ score }) => score <= -INFINITY_SCORE).map(({ source }) => source),
    }));
    if (!instance.unique) {
      const failed = bans.filter((each) => isBarredInstance(state, instance, each)).map(({ node }) => node);
      if (failed.length > 0) found[resource] = { nodes: failed, earlier: [] };
      continue;
    }
    const eligible = eligibleAmong(bans, supportingMembers(state.input.configuration, id).length > 0);
    // The policy engine lifts the bans for crash loops when they cover every node.
    const hasLooped = (node: string) =>
      !instance.meta.has('migration-threshold') &&
      state.nodesByName.get(node)?.attributes.has(crashLoopAttribute(resource));
    const isExhausted = eligible.every(({ node, sources }) =>
      sources.length > 0 ? !sources.includes(STOP_FAILED) : delayed.has(resource) && hasLooped(node),
    );
    if (!isExhausted) continue;
    const failedAt = new Map(
      state.nodes.map((node) => [
        node.name,
        failCount(state, instance, node, { effective: true }).lastFailure,
      ]),
    );
    const beganMs = state.nodes.map(
      ({ attributes }) => parseStreak(attributes.get(streakAttribute(id)))?.beganMs ?? 0,
    );
    const outageSeconds = Math.max(...beganMs) / 1000 - SAME_OUTAGE_SECONDS;
    // A node without a fail count is banned by a probe, which has found that it lacks the software.
    const barred = bans.filter(
      ({ node, sources }) =>
        sources.some((source) => FAILURE_SOURCES.has(source)) &&
        !sources.includes(STOP_FAILED) &&
        failedAt.get(node),
    );
    const earlier = barred.flatMap(({ node }) => ((failedAt.get(node) ?? 0) < outageSeconds ? node : []));
    const elsewhere = barred
      .filter((each) => !eligible.includes(each) && awaitsOnlyPartners(state, each))
      .map(({ node }) => node);
    const candidates = eligible.length > 0 ? eligible.map(({ node }) => node) : elsewhere;
    if (candidates.length + earlier.length > 0) found[resource] = { nodes: candidates, earlier, elsewhere };
  }
  const retried = explanation.flatMap(({ resource, nodes }) => {
    const instance = instances.get(resource);
    const earlier = instance?.managed ? failedBeforeRetry(state, instance, nodes) : [];
    return instance && earlier.length > 0 ? { instance, earlier } : [];
  });
  for (const { instance, earlier } of retried) {
    const waiting = down.filter(({ resource }) =>
      colocationTargets(instances.get(resource)).has(instance.top()),
    );
    const wanted = earlier.filter((node) =>
      waiting.some(({ nodes }) => lacksOnlyPartner(state, nodes, node)),
    );
    if (wanted.length > 0) found[instance.id] = { nodes: [], earlier: wanted };
  }
  return found;
}

type ExplainedNodes = PolicyResult['explanation'][number]['nodes'];

/** Returns whether, apart from its failures, only partners that run on other nodes keep a resource off this one. */
function awaitsOnlyPartners({ colocations }: PolicyResult['state'], { sources }: NodeBans): boolean {
  const isServed = ({ score, primary, primaryRole }: (typeof colocations)[number]) =>
    score > 0 &&
    primary
      .primitives()
      .some(
        ({ assignedTo, nextRole }) =>
          assignedTo && (primaryRole !== Role.promoted || nextRole === primaryRole),
      );
  return sources.every(
    (source) =>
      FAILURE_SOURCES.has(source) ||
      source === '#group-members' ||
      colocations.some((each) => each.id === source && isServed(each)),
  );
}

function lacksOnlyPartner(
  { colocations }: PolicyResult['state'],
  nodes: ExplainedNodes,
  name: string,
): boolean {
  const contributions = nodes.find(({ node }) => node === name)?.contributions ?? [];
  return contributions.every(
    ({ score, source }) => score > -INFINITY_SCORE || colocations.some(({ id }) => id === source),
  );
}

/** Returns the primitives and groups with which an instance must run, including its own group. */
function colocationTargets(instance: ResourceInstance | undefined): ReadonlySet<ResourceInstance> {
  const tops = new Set(instance && !instance.top().isCollective ? [instance.top()] : []);
  for (const top of tops)
    for (const { primary, score } of [top, ...top.children].flatMap(({ colocations }) => colocations))
      if (score >= INFINITY_SCORE && !primary.top().isCollective) tops.add(primary.top());
  return tops;
}

/**
 * Returns the nodes on which a resource last failed before a retry that has succeeded elsewhere. The cause was probably
 * common to all nodes, and has passed. A new failure there is later than the retry, so each node is tried once.
 */
function failedBeforeRetry(
  state: PolicyResult['state'],
  instance: ResourceInstance,
  nodes: ExplainedNodes,
): string[] {
  const streak = parseStreak(instance.runningOn[0]?.attributes.get(streakAttribute(instance.id)));
  if (instance.failed || streak === undefined || streak.retries === 0 || streak.failures > 0) return [];
  return nodes.flatMap(({ node: name, contributions }) => {
    const node = state.nodesByName.get(name);
    const sources = contributions.filter(({ score }) => score <= -INFINITY_SCORE).map(({ source }) => source);
    if (
      !node ||
      nodeProblem(node) ||
      !sources.includes('migration threshold') ||
      sources.includes(STOP_FAILED)
    )
      return [];
    const { lastFailure } = failCount(state, instance, node, { effective: true });
    return lastFailure < Math.floor(streak.lastMs / 1000) ? name : [];
  });
}

/** The sources of the scores that bar a resource from one node. */
interface NodeBans {
  readonly node: string;
  readonly sources: readonly string[];
}

/** Agents whose resources serve no client without the members that follow them in their group. */
const SUPPORTING = new Set([...ADDRESS_AGENTS.keys(), 'heartbeat:Filesystem', 'heartbeat:LVM-activate']);

/** Returns the members that precede a resource in its group, unless one of them is a service itself. */
export function supportingMembers({ resources }: Configuration, id: string): string[] {
  const group = resources.find(
    (each) => each.kind === 'group' && each.members.some((member) => member.id === id),
  );
  const members = group?.kind === 'group' ? group.members : [];
  const before = members.slice(
    0,
    members.findIndex((each) => each.id === id),
  );
  return before.every(({ provider, type }) => SUPPORTING.has(`${provider}:${type}`))
    ? before.map((each) => each.id)
    : [];
}

/**
 * Returns the nodes from which only failures keep a resource. If they leave its group no node, or the group may follow
 * it, all of them count.
 */
function eligibleAmong(bans: readonly NodeBans[], groupFollows: boolean): NodeBans[] {
  const isFailure = (source: string) => FAILURE_SOURCES.has(source);
  const direct = bans.filter(({ sources }) => sources.every(isFailure));
  if (direct.length > 0 && !groupFollows) return direct;
  return bans.filter(
    ({ sources }) =>
      (sources.length === 0 || sources.some(isFailure)) &&
      sources.every((each) => isFailure(each) || each === '#group-members'),
  );
}

/**
 * Returns whether only its own failure keeps an anonymous instance off a node. The ban covers the whole clone, so the
 * node also counts as full. An instance without a node is paired with an arbitrary partner, so colocations say nothing
 * here. The simulation of the retry shows whether they allow the start.
 */
function isBarredInstance(
  { failedOperations, nodesByName, colocations }: PolicyResult['state'],
  instance: ResourceInstance,
  { node, sources }: NodeBans,
): boolean {
  if (!sources.some((source) => FAILURE_SOURCES.has(source))) return false;
  const own = sources.filter(
    (source) => source !== '#instances' && !colocations.some(({ id }) => id === source),
  );
  if (own.some((source) => !FAILURE_SOURCES.has(source) || source === STOP_FAILED)) return false;
  const { id } = instance.configured;
  const counted = [...(nodesByName.get(node)?.attributes.keys() ?? [])];
  return (
    counted.some((name) => name.startsWith(`fail-count-${id}#`)) ||
    failedOperations.some((each) => each.node.name === node && each.resource.configured.id === id)
  );
}

/** Returns the instances that are not placed, and that a failure bars from a node. `isFinal` marks a failed stop. */
export function barredByFailure({ explanation }: PolicyResult): { id: string; isFinal: boolean }[] {
  return explanation.flatMap(({ resource, nodes }) => {
    const failures = nodes
      .flatMap(({ contributions }) => contributions)
      .filter(({ source, score }) => score <= -INFINITY_SCORE && FAILURE_SOURCES.has(source));
    if (failures.length === 0 || nodes.some(({ chosen }) => chosen)) return [];
    return { id: resource, isFinal: failures.some(({ source }) => source === STOP_FAILED) };
  });
}
