import {
  type ActionGraph,
  type ClusterInformation,
  INFINITY_SCORE,
  removedPrimitives,
  resourceIdOf,
} from '@holdfast/model';
import {
  type Decision,
  describeBlockedStart,
  FENCING_OPERATIONS,
  FencingWaits,
  type NodeExplanation,
  nodeProblem,
  type PolicyResult,
} from '@holdfast/policy-engine';
import { executionDate } from '../effective-time.ts';
import { withPromotionScores } from './assumed-scores.ts';
import type { PreviewStep, TransitionPreview } from './preview.ts';
import { type Activity, describeExit, type Settled, settle } from './settle.ts';
import { whyUnpromoted } from './why-unpromoted.ts';

/** Returns why a resource does not run on the nodes other than those in `active`. */
type WhyNot = (subject: string, active: readonly string[]) => { readonly reason?: string };

const REMOVED = 'it is removed from the configuration';
const INACTIVE: Activity = { nodes: [], promoted: [], exited: [], promotable: false, fences: false };
const ORDER: readonly PreviewStep['kind'][] = [
  'fence',
  'stop',
  'demote',
  'move',
  'migrate',
  'restart',
  'reload',
  'promote',
  'start',
  'no-place',
];

/** Previews a change by comparing the settled states with and without it, so unrelated actions are left out. */
export function computePreview(now: ClusterInformation, after: ClusterInformation): TransitionPreview {
  const nowSeconds = executionDate(after) ?? executionDate(now) ?? 0;
  const baseline = settle(now, nowSeconds, { findsExits: true, unfenceable: lostNodes(now) });
  const then = settle(after, nowSeconds, { findsExits: true, unfenceable: lostNodes(after) });
  const steps = [...fencings(baseline, then)];
  const followers = startsAfterPromotion(baseline, then, nowSeconds);
  const removed = removedPrimitives(after.configuration.resources);
  const whyNot: WhyNot = (subject, active) =>
    removed.has(subject) ? { reason: REMOVED } : whyInactive(subject, then.last, active);
  const enabled = disabledIn(baseline).difference(disabledIn(then));
  for (const subject of new Set([...baseline.active.keys(), ...then.active.keys()])) {
    const isRequested = !baseline.active.has(subject) || (enabled.has(subject) && !removed.has(subject));
    const own = followers.get(subject) ?? stepsOf(subject, baseline, then, whyNot);
    if (own.length === 0 && isRequested && then.active.get(subject)?.nodes.length === 0)
      steps.push({ kind: 'no-place', subject, ...whyNot(subject, []), hurts: false });
    steps.push(...own);
  }
  return { steps: steps.sort((a, b) => ORDER.indexOf(a.kind) - ORDER.indexOf(b.kind)) };
}

/**
 * Returns the steps of the resources that start once a resource that has just started is promoted. Its agent chooses
 * the node only then, so the steps name none.
 */
function startsAfterPromotion(
  baseline: Settled,
  then: Settled,
  nowSeconds: number,
): Map<string, PreviewStep[]> {
  const isIdle = ({ active }: Settled, name: string) => !active.get(name)?.nodes.length;
  const started = [...then.active].flatMap(([name, { promotable, nodes, promoted }]) =>
    promotable && nodes.length > 0 && promoted.length === 0 && isIdle(baseline, name) ? name : [],
  );
  if (started.length === 0) return new Map();
  const later = settle(
    withPromotionScores(then, (name) => started.includes(name)),
    nowSeconds,
  );
  const reason = `after the promotion of ${started.join(' and ')}`;
  return new Map(
    [...later.active.keys()]
      .filter((name) => isIdle(baseline, name) && isIdle(then, name) && !isIdle(later, name))
      .map((subject) => [subject, [{ kind: 'start', subject, reason, hurts: false }]]),
  );
}

/** Like a transition, a preview does not assume that the fencing of a node that is already lost will succeed. */
function lostNodes({ status }: ClusterInformation): string[] {
  return status.nodes.flatMap(({ name, absence }) => (absence?.cause === 'lost' && name) || []);
}

/** Returns the resources that `target-role` keeps stopped. */
function disabledIn({ last }: Settled): Set<string> {
  return new Set(
    last.explanation.flatMap(({ resource, nodes }) =>
      nodes.some(isDisabledOn) ? resourceIdOf(resource) : [],
    ),
  );
}

function isDisabledOn({ contributions }: NodeExplanation): boolean {
  return contributions.some(({ source, score }) => source === 'target-role' && score <= -INFINITY_SCORE);
}

function fencings(baseline: Settled, then: Settled): PreviewStep[] {
  const isFencing = ({ verb }: Decision): boolean => (FENCING_OPERATIONS.get(verb) ?? 'on') !== 'on';
  const inBaseline = new Set(baseline.decisions.filter(isFencing).map(({ subject }) => subject));
  const own = new Map(
    then.decisions
      .filter((each) => isFencing(each) && !inBaseline.has(each.subject))
      .map((each) => [each.subject, each]),
  );
  return [...own.values()].map(({ subject, verb, reason }) => ({
    kind: 'fence',
    subject,
    to: FENCING_OPERATIONS.get(verb) ?? verb,
    ...(reason === undefined ? {} : { reason }),
    hurts: true,
  }));
}

function stepsOf(subject: string, baseline: Settled, then: Settled, whyNot: WhyNot): PreviewStep[] {
  const before = baseline.active.get(subject) ?? INACTIVE;
  const after = then.active.get(subject) ?? INACTIVE;
  const left = without(before.nodes, after.nodes);
  const taken = without(after.nodes, before.nodes);
  const steps: PreviewStep[] = [];
  const decisions = then.decisions.filter((each) => matchesSubject(each.subject, subject));
  /** A move or restart that waits for fencing is disruptive, as the resource would otherwise keep running. */
  const interruption = (): Pick<PreviewStep, 'reason' | 'hurts'> => {
    const fenced = awaitedFencing(then.first.graph, (instance) => matchesSubject(instance, subject));
    if (fenced.length === 0) return { hurts: false };
    return {
      reason: `the start waits until ${fenced.join(' and ')} ${fenced.length > 1 ? 'are' : 'is'} fenced`,
      hurts: true,
    };
  };
  for (const from of left) {
    const to = taken.shift();
    if (to !== undefined) {
      const isLiveMigration = decisions.some(({ verb, toNode }) => verb === 'Migrate' && toNode === to);
      if (isLiveMigration) steps.push({ kind: 'migrate', subject, from, to, hurts: false });
      else steps.push({ kind: 'move', subject, from, to, ...interruption() });
    } else {
      const hurts = !after.fences || !canFence(subject, then.last);
      steps.push({ kind: 'stop', subject, from, ...whyNot(subject, after.nodes), hurts });
    }
  }
  for (const to of taken) steps.push({ kind: 'start', subject, to, hurts: false });
  const stayed = after.nodes.filter((node) => before.nodes.includes(node));
  return [
    ...steps,
    ...restarts(stayed, decisions, baseline).map((each) => ({
      ...each,
      subject,
      ...(each.kind === 'restart' ? interruption() : {}),
    })),
    ...promotions(subject, before, after, then),
  ].map((step) => withExit(step, before));
}

/** The step remains, because the cluster carries it out, and a person may have started the service again. */
function withExit(step: PreviewStep, { exited }: Activity): PreviewStep {
  const node = step.from ?? step.to ?? '';
  if (!exited.includes(node)) return step;
  return { ...step, reason: [step.reason ?? [], describeExit([node])].flat().join('; ') };
}

/** Returns whether any online node may use a fence device. The device need not be running, so standby nodes count. */
function canFence(device: string, { state }: PolicyResult): boolean {
  const found = state.allResources.find(({ id, removed }) => id === device && !removed);
  const isAllowed = (at: number) => found?.allowed.has(at) && found.allowed.score(at) > -INFINITY_SCORE;
  return state.nodes.some(({ index, online }) => online && isAllowed(index));
}

/** Returns the steps for instances that stay on their node but are restarted or reloaded. */
function restarts(
  stayed: readonly string[],
  decisions: readonly Decision[],
  baseline: Settled,
): Omit<PreviewStep, 'subject'>[] {
  const key = ({ verb, subject, fromNode }: Decision): string => `${verb} ${subject} ${fromNode}`;
  const inBaseline = new Set(baseline.decisions.map(key));
  return stayed.flatMap((node): Omit<PreviewStep, 'subject'>[] => {
    const own = decisions.find(
      (each) =>
        ['Restart', 'Recover', 'Reload', 'Stop', 'Move'].includes(each.verb) &&
        each.fromNode === node &&
        !inBaseline.has(key(each)),
    );
    if (own === undefined) return [];
    const kind = own.verb === 'Reload' ? 'reload' : 'restart';
    const reason = own.reason === undefined ? {} : { reason: own.reason };
    return [{ kind, to: node, ...reason, hurts: false }];
  });
}

function promotions(subject: string, before: Activity, after: Activity, then: Settled): PreviewStep[] {
  const lost = without(before.promoted, after.promoted);
  const gained = without(after.promoted, before.promoted);
  const steps: PreviewStep[] = gained.map((to) => {
    const from = lost.shift();
    return { kind: 'promote', subject, ...(from === undefined ? {} : { from }), to, hurts: false };
  });
  const isLost = after.promoted.length === 0;
  const reason = isLost && lost.length > 0 ? whyUnpromoted(subject, then.last) : {};
  // A promoted instance that stops gets a demote step only if other instances remain and none is promoted.
  for (const from of lost)
    if (after.nodes.includes(from) || (isLost && after.nodes.length > 0))
      steps.push({ kind: 'demote', subject, from, ...reason, hurts: isLost });
  return steps;
}

/**
 * Returns why a resource cannot run on each node, stating a reason shared by all nodes only once.
 * @param active nodes to omit because other instances run there
 */
export function whyInactive(
  subject: string,
  last: PolicyResult,
  active: readonly string[],
  namesNodes = false,
): { readonly reason?: string } {
  const found = last.explanation.find(({ resource }) => matchesSubject(resource, subject));
  if (found === undefined) return { reason: REMOVED };
  const held = describeBlockedStart(found);
  if (held !== undefined) return { reason: held };
  const nodes = found.nodes.filter(({ node }) => !active.includes(node));
  return reasonOf(nodes, last, namesNodes);
}

/** Groups nodes by reason. If `target-role` stops the resource, only that reason is given. */
function reasonOf(
  nodes: readonly NodeExplanation[],
  { state }: PolicyResult,
  namesNodes = false,
): { readonly reason?: string } {
  const byReason = new Map<string, string[]>();
  for (const { node, whyNot } of nodes)
    if (whyNot !== undefined) byReason.set(whyNot, [...(byReason.get(whyNot) ?? []), node]);
  const reasons = [...byReason.keys()];
  const [first] = reasons;
  if (first === undefined) return {};
  const targetRoleReason = nodes.find(
    (each) =>
      !each.chosen &&
      isDisabledOn(each) &&
      state.nodes.some((node) => node.name === each.node && nodeProblem(node) === undefined),
  )?.whyNot;
  if (targetRoleReason !== undefined || (reasons.length === 1 && !namesNodes))
    return { reason: targetRoleReason ?? first };
  return { reason: [...byReason].map(([why, names]) => `${names.join(', ')}: ${why}`).join('; ') };
}

/** Returns whether an instance id matches a subject, either exactly or without its instance number. */
export function matchesSubject(instance: string, subject: string): boolean {
  return instance === subject || resourceIdOf(instance) === subject;
}

function without(all: readonly string[], others: readonly string[]): string[] {
  return all.filter((each) => !others.includes(each));
}

/**
 * Returns the nodes whose fencing delays the restart of a resource that this graph stops at once. The resource stays
 * down for as long as that fencing fails. Returns an empty list if the stop also waits for fencing.
 * @param isInstance selects the instances of the resource
 */
function awaitedFencing(
  { synapses }: ActionGraph,
  isInstance: (instance: string) => boolean,
): readonly string[] {
  const waits = new FencingWaits(synapses);
  if (waits.fencings.length === 0) return [];
  const own = synapses.filter(
    ({ action: { kind, resource } }) => kind === 'resource' && isInstance(resource?.id ?? ''),
  );
  const stops = own.some(({ action: { id, operation } }) => operation === 'stop' && !waits.has(id));
  const starts = own.filter(({ action }) => action.operation === 'start');
  if (!stops || starts.length === 0 || !starts.every(({ action }) => waits.has(action.id))) return [];
  return synapses.flatMap(({ action }) => (waits.fencings.includes(action.id) ? [action.onNode ?? ''] : []));
}
