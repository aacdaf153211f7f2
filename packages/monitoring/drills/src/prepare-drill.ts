import { setTimeout } from 'node:timers/promises';
import { banNode, ConfigurationDraft, movesOf } from '@holdfast/formats';
import { assess, drillNodeOf, isAsConfigured } from '@holdfast/health';
import {
  type ClusterInformation,
  type Configuration,
  changeToJson,
  diffConfigurations,
  HoldfastError,
  parseDurationMs,
  primitivesOf,
} from '@holdfast/model';
import {
  type DrillAuthor,
  type DrillHome,
  type DrillRecord,
  type DrillWish,
  type PreviewAnswer,
  type ResourceReport,
  reportedId,
  type StatusReport,
  withBundlesSplit,
} from '@holdfast/protocol';
import { consentError } from '@holdfast/replication';
import { type DrillActions, edited } from './drill-actions.ts';
import { drillCosts } from './drill-costs.ts';
import { drillRecords } from './drill-records.ts';
import { type SimulationResult, simulateInWorker } from './simulate-in-worker.ts';

/** A drill record before the node that runs the drill is chosen. */
export type PreparedDrill = Omit<DrillRecord, 'runner'>;

/** Monitor interval assumed for a resource that configures none. */
const MONITOR_MS = 10_000;
/** How long to wait for the forecast, which the leader computes in the background after each change. */
const FORECAST_MS = 8_000;
const FORECAST_POLL_MS = 250;

/**
 * Determines what a drill would disrupt, without changing anything. Refuses the drill unless the cluster is healthy and
 * the policy engine forecasts a full recovery. @throws HoldfastError DRILL_REFUSED, CONSENT_REQUIRED
 */
export async function prepareDrill(
  spec: DrillWish,
  by: DrillAuthor,
  { actions, policyWorker }: { readonly actions: DrillActions; readonly policyWorker: URL },
): Promise<PreparedDrill> {
  if (spec.kind === 'node') await awaitForecast(actions);
  const configuration = await actions.configuration();
  const status = await actions.status();
  const { running } = drillRecords(configuration);
  if (running) refuse(`drill ${running.id} is already running on ${running.runner}`);
  refuseUnhealthy(status);
  const home = homeOf(spec, status);
  const old = edited(configuration, (draft) => {
    if (movesOf(draft, home.resource).length > 0)
      refuse(`${home.resource} was moved or banned manually: see holdfast resource clear ${home.resource}`);
  });
  const now = ((await actions.send({ kind: 'preview' })) as PreviewAnswer).now;
  const planned = await simulateDrill(spec, home, { old, now, actions, policyWorker });
  const { plan, lines } = planned;
  const { node } = home;
  if (spec.kind === 'node') refuseUnsafeLoss(node, status);
  const harm = permanentStops(planned, spec.kind === 'node' ? node : undefined);
  if (harm.length > 0) refuse(`some resources would not recover: ${harm.join('; ')}`);
  const names = new Set(withBundlesSplit(resourcesIn(home.resource, status)).map(({ id }) => id));
  const killed = spec.kind === 'kill' ? [...names] : [];
  const unaccepted = consentError(drillCosts(now, plan, killed), spec.accept);
  if (unaccepted) throw unaccepted;
  const own = plan.steps.filter(
    (step) => names.has(step.subject) && step.to !== undefined && step.to !== node,
  );
  const others = plan.steps.flatMap(({ kind, subject, from }): DrillHome[] => {
    const report = status.resources.find(
      ({ id, parts }) => id === subject || parts?.some((part) => part.id === subject),
    );
    if (from === undefined || !report || !['move', 'migrate', 'promote'].includes(kind)) return [];
    const top = topOf(report, status);
    return [{ resource: top, node: from, ...(kind === 'promote' ? { promoted: true } : {}) }];
  });
  // An operator's move would be cleared with those of the drill.
  const draft = new ConfigurationDraft(configuration);
  const homes = [home, ...others.filter(({ resource }) => movesOf(draft, resource).length === 0)].filter(
    (each, at, all) => all.findIndex(({ resource }) => resource === each.resource) === at,
  );
  const beganAtMs = Date.now();
  return {
    ...spec,
    id: `${spec.resource}-${spec.kind}-${new Date(beganAtMs).toISOString().slice(0, 19).replace(/[-:]/g, '')}`,
    by,
    beganAtMs,
    forecast: lines.length === 0 ? ['no resource stops or moves'] : lines,
    source: node,
    homes,
    targets: [...new Set(own.flatMap(({ to }) => (to === undefined ? [] : [to])))],
  };
}

/**
 * Returns the forecast lines about resources that the drill would stop permanently. Instances on the node being reset
 * are ignored, because they return with the node. `refuseUnsafeLoss` checks the time in between.
 */
export function permanentStops({ plan, lines }: SimulationResult, reset?: string): string[] {
  return lines.filter((_, at) => {
    const step = plan.steps[at];
    return step?.hurts && step.kind !== 'fence' && (reset === undefined || step.from !== reset);
  });
}

/** Returns the named resource, or the members of the named group, clone or bundle. */
export function resourcesIn(resource: string, { resources }: StatusReport): ResourceReport[] {
  return resources.filter(({ id, parents }) => id === resource || parents.includes(resource));
}

/** Describes the first problem with the cluster or its resources. Returns undefined if all is healthy. */
export function healthProblem(status: StatusReport): string | undefined {
  const { isKnown, nodes, resources } = assess(status);
  if (!status.quorate) return 'the cluster has no quorum';
  if (!isKnown) return 'no leader has reported the resource status yet';
  const absent = nodes.find((each) => !each.isKnown)?.report;
  if (absent) return `${absent.name} is ${absent.state === 'unclean' ? 'lost' : 'unreachable'}`;
  const [fencing] = status.fencing.pending;
  if (fencing) return `${fencing.target} is being fenced`;
  // Fence devices count too, because a drill may need them.
  const wanted = resources.filter(({ service }) => service !== 'off');
  const suspended = wanted.find(({ state }) => state === 'suspended')?.report;
  if (suspended) return `I/O is suspended on ${suspended.id}`;
  const unhealthy = wanted.find((each) => !each.report.managed || !isAsConfigured(each))?.report;
  return (
    unhealthy &&
    `${unhealthy.id} ${unhealthy.managed ? 'is not healthy' : 'is unmanaged or in maintenance mode'}`
  );
}

/** Waits for the forecast of a healthy cluster. If it does not come, `refuseUnsafeLoss` says so. */
export async function awaitForecast(actions: Pick<DrillActions, 'status'>): Promise<void> {
  const deadlineMs = performance.now() + FORECAST_MS;
  while (performance.now() < deadlineMs) {
    const status = await actions.status();
    if (status.forecast !== undefined || healthProblem(status) !== undefined) return;
    await setTimeout(FORECAST_POLL_MS);
  }
}

function refuseUnhealthy(status: StatusReport): void {
  const problem = healthProblem(status);
  if (problem !== undefined) refuse(problem);
}

/** Returns the top-level id and the current node of the resource under test. */
function homeOf({ resource, kind }: DrillWish, status: StatusReport): DrillHome {
  const inside = resourcesIn(resource, status);
  const [first] = inside;
  if (!first) refuse(`unknown resource ${resource}`);
  const node = drillNodeOf(inside);
  const active = inside.find(({ nodes }) => nodes.length > 0);
  if (!active || node === undefined) refuse(`${resource} is not running`);
  if (status.failures.some((each) => inside.some(({ id }) => id === reportedId(inside, each.resource))))
    refuse(`${resource} has recorded failures: see holdfast resource cleanup ${resource}`);
  if (kind === 'kill' && first.parts)
    refuse(`the processes of a container cannot be identified; use a move or node drill for ${resource}`);
  if (kind === 'kill' && inside.length > 1)
    refuse(
      `${resource} contains several resources; specify the one to kill: ${inside.map(({ id }) => id).join(', ')}`,
    );
  const top = topOf(first, status);
  if (active.copies?.some(({ role }) => role === 'Promoted')) return { resource: top, node, promoted: true };
  if (active.nodes.length > 1 && kind === 'move')
    refuse(`${resource} cannot be moved because it is running on several nodes: ${active.nodes.join(', ')}`);
  return { resource: top, node };
}

/** Returns the id of the resource's outermost parent, which is the id that constraints refer to. */
function topOf({ id, parents }: ResourceReport, { resources }: StatusReport): string {
  const [outermost] = resources.find((each) => each.id === id)?.parents ?? parents;
  return outermost ?? id;
}

interface SimulationContext {
  readonly old: Configuration;
  readonly now: ClusterInformation;
  readonly actions: DrillActions;
  readonly policyWorker: URL;
}

async function simulateDrill(
  { resource, kind }: DrillWish,
  home: DrillHome,
  context: SimulationContext,
): Promise<SimulationResult> {
  const { old, now, actions, policyWorker } = context;
  const { node } = home;
  if (kind === 'node') return simulateInWorker(policyWorker, { now, events: { nodesDown: [node] } });
  if (kind === 'kill') {
    const failure = `${resource}_monitor_${monitorMs(old, resource)}@${node}=7`;
    return simulateInWorker(policyWorker, { now, events: { operations: [failure] } });
  }
  const after = edited(old, (draft) =>
    banNode(draft, home.resource, { node, ...(home.promoted ? { role: 'Promoted' } : {}) }),
  );
  const change = changeToJson(diffConfigurations(old, after));
  const preview = (await actions.send({ kind: 'preview', change })) as PreviewAnswer;
  const { configuration = {}, status = preview.now.status } = preview.after ?? {};
  const then = {
    ...preview.now,
    status,
    configuration: { ...preview.now.configuration, ...configuration },
  };
  return simulateInWorker(policyWorker, { now: preview.now, after: then, events: {} });
}

function monitorMs({ resources }: Configuration, name: string): number {
  const found = resources.flatMap(primitivesOf).find(({ id }) => id === name);
  const monitor = found?.operations.find((each) => each.name === 'monitor');
  return parseDurationMs(monitor?.attributes.interval ?? '') ?? MONITOR_MS;
}

/** Refuses the drill if the forecast in `holdfast status` shows that losing the node is unsafe. */
function refuseUnsafeLoss(node: string, { forecast }: StatusReport): void {
  const loss = forecast?.find(({ member }) => member === node);
  if (!loss) refuse(`the effect of losing ${node} has not been computed yet; try again in a few seconds`);
  if (!loss.quorum) refuse(`the cluster would lose quorum without ${node}`);
  if (!loss.proof) refuse(`${node} cannot be fenced`);
  const stops = loss.stops.filter(({ isUncertain }) => !isUncertain);
  if (stops.length > 0)
    refuse(`losing ${node} would stop ${stops.map(({ resource }) => resource).join(', ')}`);
}

function refuse(problem: string): never {
  throw new HoldfastError('DRILL_REFUSED', { problem });
}
