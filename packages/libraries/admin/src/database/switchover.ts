import {
  type ClusterInformation,
  HoldfastError,
  parseDurationMs,
  privateAttribute,
  ResolvedResources,
} from '@holdfast/model';
import {
  CHECKPOINT_REQUEST,
  checkpointRequestName,
  dataLeftBehind,
  obstacleText,
  rehearse,
  runsReplacedProgram,
} from '@holdfast/replication';
import type { Check, DatabaseProcedure } from './database-procedure.ts';
import type { DatabaseState } from './database-state.ts';

/** A switchover that the policy engine is predicted to carry out and not to reverse afterwards. */
export interface Switchover {
  readonly from: string;
  readonly to: string;
  /** The resources that move or restart with the primary. */
  readonly dependents: readonly string[];
}

/** Time for the agents to exchange their promotion scores after a promotion: several monitor intervals. */
const SCORE_EXCHANGE_MS = 30_000;

/**
 * Chooses the best candidate that can become the primary. If none can, returns the reasons as a string.
 * @param followsRestarts the replicas are restarted first, and so will run their installed programs
 */
export async function planSwitchover(
  procedure: DatabaseProcedure,
  state: DatabaseState,
  candidates: readonly string[],
  { followsRestarts = false } = {},
): Promise<Switchover | string> {
  const score = (node: string) => state.promotionScore(node);
  const lagMs = (node: string) => state.reportOf(node)?.lagMs ?? 0;
  const own = state.reportOf(state.primary ?? '')?.localData;
  const lost = (node: string) => dataLeftBehind(own, state.reportOf(node)?.localData).length;
  const bestFirst = (a: string, b: string) => lost(a) - lost(b) || score(b) - score(a) || lagMs(a) - lagMs(b);
  const reasons: string[] = [];
  for (const node of candidates.toSorted(bestFirst)) {
    const unfit = score(node) > 0 ? undefined : `the replica on ${node} cannot be promoted yet`;
    const plan =
      state.replicaProblem(node) ??
      obstacleTo(node, state, followsRestarts && runsReplacedProgram(state.reportOf(node) ?? {})) ??
      unfit ??
      (await predict(procedure, state, node));
    if (typeof plan !== 'string') return plan;
    reasons.push(plan);
  }
  return reasons.join('; ') || 'the database has no replica';
}

/** A demotion waits for the replicas, so what only prevents a failover does not count. */
function obstacleTo(target: string, { reports }: DatabaseState, mayBeUnfit: boolean): string | undefined {
  const own = mayBeUnfit ? ['promotion'] : ['promotion', 'service'];
  const found = rehearse(reports).obstacles.find(
    ({ prevents, node }) => prevents === 'switchover' || (own.includes(prevents) && node === target),
  );
  return found && `on ${found.node}, ${obstacleText(found)}`;
}

/**
 * Waits until a switchover is possible.
 * @param wait polls a check, and throws if it is never satisfied
 * @param to the next primary; undefined: any replica
 */
export async function requireSwitchover(
  wait: (check: Check) => Promise<DatabaseState>,
  procedure: DatabaseProcedure,
  to: string | undefined,
): Promise<{ readonly state: DatabaseState; readonly plan: Switchover }> {
  const plans: Switchover[] = [];
  const state = await wait(async (now) => {
    const plan =
      now.obstacle ??
      now.dependentProblem ??
      (await planSwitchover(procedure, now, to === undefined ? now.replicas : [to]));
    if (typeof plan === 'string') return plan;
    plans.push(plan);
    return undefined;
  });
  return { state, plan: plans[0]! };
}

/** Returns one line for each thing that the demotion of the primary ends. */
export function switchoverCosts(state: DatabaseState): string[] {
  return (state.reportOf(state.primary ?? '')?.switchoverCosts ?? []).map((each) => `note: ${each}`);
}

/** Has the primary write its dirty pages while it still serves clients. A switchover is also safe without that. */
async function requestCheckpoint(
  procedure: DatabaseProcedure,
  before: DatabaseState,
  node: string,
): Promise<void> {
  if (!before.reportOf(node)?.wantsCheckpoint) return;
  const name = privateAttribute(checkpointRequestName(procedure.id));
  const request = (value: string | null) =>
    procedure.client.attribute({ node, name, value, lifetime: 'reboot' });
  procedure.log(`requesting a checkpoint on ${node}`);
  procedure.atExit(() => request(null));
  await request(CHECKPOINT_REQUEST.requested);
  const isDone = (now: DatabaseState) =>
    now.attribute(node, name) === CHECKPOINT_REQUEST.done || !now.reportOf(node)?.wantsCheckpoint;
  try {
    await procedure.step(`the checkpoint on ${node}`, {
      failure: (now) => now.failureSince(before, node),
      missing: (now) => (isDone(now) ? undefined : `the checkpoint on ${node} is not complete`),
    });
  } catch (error) {
    if (!(error instanceof HoldfastError) || error.code !== 'TIMEOUT') throw error;
    procedure.log(`the checkpoint on ${node} is not complete, so the shutdown takes longer`);
  }
}

/** Demotes the primary and promotes a replica. Returns once the result is stable and dependents have moved. */
export async function switchOver(
  procedure: DatabaseProcedure,
  before: DatabaseState,
  { from, to, dependents }: Switchover,
): Promise<DatabaseState> {
  const { eventualAction, pendingAction } = await import('@holdfast/what-if');
  const { clone, hold } = procedure;
  const operation = `the switchover from ${from} to ${to}`;
  const failure = (now: DatabaseState) => {
    const { term, primary } = now.record ?? {};
    const isOther = term !== before.record?.term && primary !== to;
    return now.failureSince(before, to) ?? (isOther ? `${primary} was promoted instead` : undefined);
  };
  const unpromoted = (now: DatabaseState) => (now.primary === to ? undefined : `${to} is not promoted yet`);
  const pending = (action: string | undefined) => action && `the cluster has yet to ${action}`;
  for (const line of switchoverCosts(before)) procedure.log(line);
  await requestCheckpoint(procedure, before, from);
  procedure.log(`switching over from ${from} to ${to}`);
  const placement = { preferredPrimary: to };
  // The old primary keeps its high promotion score until its agent has seen the new primary. If a timeout or an
  // interrupt removed the preference before that, the cluster could switch back, causing a second outage.
  procedure.remainder = (now) => {
    if (now.primary === from || failure(now) !== undefined) return undefined;
    procedure.log(`the switchover continues: ${to} stays preferred for ${SCORE_EXCHANGE_MS / 1000} s`);
    return { placement, lifetimeMs: SCORE_EXCHANGE_MS };
  };
  await procedure.step(operation, { placement, failure, missing: unpromoted });
  await procedure.step(operation, {
    placement,
    failure,
    missing: async (now) => {
      const without = (await hold.preview({})) ?? now.information;
      const action = eventualAction(without, clone);
      return unpromoted(now) ?? (action && `without the preference the cluster would ${action}`);
    },
  });
  procedure.remainder = undefined;
  await hold.release();
  const after = await procedure.step(operation, {
    failure,
    missing: (now) =>
      unpromoted(now) ??
      dependents.map((id) => pending(pendingAction(now.information, id))).find(Boolean) ??
      stoppedDependent(now, dependents) ??
      unmonitoredDependent(now, dependents, to),
  });
  procedure.log(`${to} is the primary of ${procedure.id}`);
  if (after.dependentProblem !== undefined) throw procedure.failure(operation, after.dependentProblem);
  return after;
}

function stoppedDependent({ status }: DatabaseState, dependents: readonly string[]): string | undefined {
  const stopped = status.resources.find(({ id, nodes }) => dependents.includes(id) && nodes.length === 0);
  return stopped && `${stopped.id} is not running${stopped.reason === null ? '' : `: ${stopped.reason}`}`;
}

/** Only the first monitor after a start shows whether a dependent is degraded. */
function unmonitoredDependent(
  { information }: DatabaseState,
  dependents: readonly string[],
  node: string,
): string | undefined {
  const resolved = ResolvedResources.of(information.configuration);
  const histories = information.status.nodes.find(({ name }) => name === node)?.resources ?? [];
  const isAwaited = (id: string) => {
    const resource = resolved.get(id);
    const isMonitored =
      resource?.kind === 'primitive' &&
      resource.operations.some(
        ({ name, attributes: { interval = '0', role, enabled } }) =>
          name === 'monitor' && !role && !enabled && parseDurationMs(interval) !== 0,
      );
    const operations = histories.find((each) => each.id === id)?.operations ?? [];
    const start = operations.findLast(({ operation }) => operation === 'start');
    return (
      isMonitored &&
      start &&
      !operations.some(({ intervalMs, callId }) => intervalMs > 0 && callId > start.callId)
    );
  };
  const awaited = dependents.find(isAwaited);
  return awaited && `${awaited} has not been monitored on ${node} yet`;
}

async function predict(
  { id, hold }: DatabaseProcedure,
  state: DatabaseState,
  to: string,
): Promise<Switchover | string> {
  const { executionDate, settle } = await import('@holdfast/what-if');
  const { information, record } = state;
  const from = record?.primary ?? '';
  const nowSeconds = executionDate(information) ?? 0;
  const during = settle((await hold.preview({ preferredPrimary: to })) ?? information, nowSeconds);
  const advice = `see holdfast resource why ${id}`;
  if (!during.active.get(id)?.promoted.includes(to))
    return `constraints prevent promotion on ${to}: ${advice}`;
  const { configuration } = information;
  const later = settle(
    { ...withScoresSwapped(during.information, state, from, to), configuration },
    nowSeconds,
  );
  if (!later.active.get(id)?.promoted.includes(to))
    return `constraints would move the primary back from ${to}: ${advice}`;
  const moved = [...settle(information, nowSeconds).active].filter(
    ([name, { nodes }]) => name !== id && nodes.join() !== during.active.get(name)?.nodes.join(),
  );
  const [stopped] = moved.find(([name]) => during.active.get(name)?.nodes.length === 0) ?? [];
  if (stopped !== undefined) return `${stopped} could not run if ${to} were the primary`;
  return { from, to, dependents: moved.map(([name]) => name) };
}

/** Swaps the promotion scores of two nodes, as their agents do after a switchover. */
function withScoresSwapped(
  information: ClusterInformation,
  state: DatabaseState,
  one: string,
  other: string,
): ClusterInformation {
  const nodes = information.status.nodes.map((node) => {
    if (node.name !== one && node.name !== other) return node;
    const value = String(state.promotionScore(node.name === one ? other : one));
    const transientAttributes = node.transientAttributes.map((block) => ({
      ...block,
      pairs: block.pairs.map((pair) => (pair.name === `master-${state.id}` ? { ...pair, value } : pair)),
    }));
    return { ...node, transientAttributes };
  });
  return { ...information, status: { ...information.status, nodes } };
}
