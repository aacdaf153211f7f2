import { describeCost, REPLACED_PROGRAM } from '@holdfast/replication';
import type { DatabaseProcedure } from './database-procedure.ts';
import type { DatabaseState } from './database-state.ts';
import { restartPrimary, restartReplica } from './restart-instance.ts';
import { planSwitchover, requireSwitchover, switchOver } from './switchover.ts';

export type RestartStep =
  | { readonly kind: 'replica'; readonly node: string }
  | { readonly kind: 'primary'; readonly node: string; readonly reason: string }
  | { readonly kind: 'switchover'; readonly node: string; readonly to: string };

/** Checks the preconditions and orders the restarts. @throws HoldfastError DATABASE_NOT_READY, CONSENT_REQUIRED */
export async function planRestart(procedure: DatabaseProcedure): Promise<RestartStep[]> {
  const first = await procedure.require(restartProblem);
  // Wait for fresh reports, because the operator may have just edited the settings.
  const state = await procedure.step('reading the pending settings', {
    missing: (now) => {
      const stale = now.nodes.find((node) => now.reportOf(node)?.atMs === first.reportOf(node)?.atMs);
      return now.obstacle ?? restartProblem(now) ?? (stale && `${stale} has not reported its settings yet`);
    },
  });
  for (const each of state.replicas) await procedure.requireConsent(state, { absent: [each] });
  const node = state.primary ?? '';
  const { pendingRestart = [], primaryFirst } = state.reportOf(node) ?? {};
  const replicas = state.replicas.map((each): RestartStep => ({ kind: 'replica', node: each }));
  if (primaryFirst)
    return [
      { kind: 'primary', node, reason: 'a lowered setting must be applied on the primary first' },
      ...replicas,
    ];
  // A candidate needs all of the primary's pending settings, or the switchover would lose them.
  const candidates = state.replicas.filter((each) =>
    pendingRestart.every(
      (setting) => setting === REPLACED_PROGRAM || state.reportOf(each)?.pendingRestart?.includes(setting),
    ),
  );
  const plan =
    candidates.length === 0 && state.replicas.length > 0
      ? 'no replica has the same pending settings'
      : await planSwitchover(procedure, state, candidates, { followsRestarts: true });
  if (typeof plan === 'string') return [...replicas, { kind: 'primary', node, reason: plan }];
  const reason = await lossInSwitchover(procedure, state, plan.to);
  if (reason !== undefined) return [...replicas, { kind: 'primary', node, reason }];
  return [...replicas, { kind: 'switchover', node, to: plan.to }, { kind: 'replica', node }];
}

/** Describes what a switchover would lose without the user's consent. A restart in place keeps all of it. */
async function lossInSwitchover(
  procedure: DatabaseProcedure,
  state: DatabaseState,
  successor: string,
): Promise<string | undefined> {
  const costs = await procedure.unacceptedCosts(state, { demotes: true, successor });
  // `planSwitchover` has judged the successor's fitness, which its own restart may restore.
  return (
    costs
      .filter(({ kind }) => kind !== 'unfit-primary')
      .map(describeCost)
      .join('; ') || undefined
  );
}

export function describeStep(step: RestartStep): string {
  if (step.kind === 'switchover') return `switch over from ${step.node} to ${step.to}`;
  if (step.kind === 'replica') return `restart the replica on ${step.node}`;
  return `restart the primary on ${step.node} without a switchover (${step.reason})`;
}

/** Runs the restart steps, waiting before each until every instance is healthy. Returns the primary's node. */
export async function runRollingRestart(
  procedure: DatabaseProcedure,
  steps: readonly RestartStep[],
  firstPrimary = steps.find(({ kind }) => kind !== 'replica')?.node ?? '',
): Promise<string> {
  const nodes = [...new Set(steps.map(({ node }) => node))];
  let primary = firstPrimary;
  const failure = ({ record }: DatabaseState) =>
    record?.primary === primary ? undefined : `${record?.primary} was promoted in the meantime`;
  const waitUntilHealthy = (operation: string) =>
    procedure.step(operation, {
      failure,
      missing: (now) =>
        now.obstacle ??
        nodes.map((node) => (node === primary ? undefined : now.replicaProblem(node))).find(Boolean),
    });
  for (const step of steps) {
    const operation = `waiting to ${describeStep(step)}`;
    const state = await waitUntilHealthy(operation);
    if (step.kind === 'replica') await restartReplica(procedure, state, step.node);
    else if (step.kind === 'primary') await restartPrimary(procedure, state);
    else {
      // A replica that has just restarted gets its promotion score only after a few monitor intervals.
      const ready = await requireSwitchover(
        (missing) => procedure.step(operation, { failure, missing }),
        procedure,
        step.to,
      );
      // The restarts of the replicas may have taken minutes.
      const reason = await lossInSwitchover(procedure, ready.state, step.to);
      if (reason !== undefined) {
        procedure.log(`no switchover, because ${reason}`);
        await restartPrimary(procedure, ready.state);
        break;
      }
      await switchOver(procedure, ready.state, ready.plan);
      primary = step.to;
    }
  }
  const { reports } = await waitUntilHealthy('the restart');
  const pending = reports.find((each) => each.pendingRestart !== undefined);
  if (pending)
    throw procedure.failure(
      'the restart',
      `${pending.node} has not applied ${pending.pendingRestart?.join(', ')}`,
    );
  return primary;
}

/** Returns why the servers cannot be restarted one at a time. */
export function restartProblem(state: DatabaseState): string | undefined {
  return state.replicas.map((node) => state.replicaProblem(node)).find(Boolean) ?? state.dependentProblem;
}
