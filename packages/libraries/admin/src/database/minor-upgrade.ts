import { HoldfastError } from '@holdfast/model';
import type { NodeVersions } from '@holdfast/replication';
import type { DatabaseProcedure } from './database-procedure.ts';
import type { DatabaseState } from './database-state.ts';
import { planRestart, type RestartStep, runRollingRestart } from './rolling-restart.ts';
import { checkNodes } from './setup-steps.ts';

/** How long the agents may take for a restart or a switchover that they have begun themselves. */
const AGENTS_MS = 90_000;

export interface MinorUpgradePlan {
  readonly state: DatabaseState;
  readonly versions: NodeVersions;
  /** Empty if every server runs its installed program. */
  readonly steps: readonly RestartStep[];
}

/** Finds the servers whose program has been replaced. @throws HoldfastError DATABASE_NOT_READY, CONSENT_REQUIRED */
export async function planMinorUpgrade(procedure: DatabaseProcedure): Promise<MinorUpgradePlan> {
  const replicaProblem = (now: DatabaseState, nodes: readonly string[]) =>
    nodes.map((node) => (node === now.primary ? undefined : now.replicaProblem(node))).find(Boolean);
  await procedure.attempt(AGENTS_MS, (now) => {
    const nodes = now.hosts.filter((node) => now.nodeProblem(node) === undefined);
    return now.maintenanceProblem ? undefined : (now.obstacle ?? replicaProblem(now, nodes));
  });
  const state = await procedure.require((now) => replicaProblem(now, now.hosts));
  const found = [...(await checkNodes<NodeVersions>(procedure, state.nodes, 'versions'))];
  const [, versions] = found.find(([node]) => node === state.primary) ?? [];
  if (!versions || found.some(([, { installed }]) => installed !== versions.installed)) {
    const list = found.map(([node, { installed }]) => `${installed} on ${node}`).join(', ');
    throw procedure.refusal(
      `the nodes have different versions installed (${list}): upgrade the packages on all`,
    );
  }
  const outdated = found.filter(([, { isReplaced }]) => isReplaced).map(([node]) => node);
  if (versions.isReplaced) {
    const steps = await planRestart(procedure);
    return { state, versions, steps: steps.filter(({ node }) => outdated.includes(node)) };
  }
  for (const node of outdated) await procedure.requireConsent(state, { absent: [node] });
  return { state, versions, steps: outdated.map((node) => ({ kind: 'replica', node })) };
}

/** Restarts the outdated servers, and returns the primary's node. @throws HoldfastError */
export async function runMinorUpgrade(
  procedure: DatabaseProcedure,
  { state, versions, steps }: MinorUpgradePlan,
): Promise<string | undefined> {
  if (steps.length === 0) return state.primary;
  try {
    return await runRollingRestart(procedure, steps, state.primary);
  } catch (error) {
    // If the new libraries do not fit the old primary, its agent yields as soon as the replicas are ready.
    const isOvertaken = (await procedure.read()).record?.primary !== state.primary;
    if (!(error instanceof HoldfastError) || !versions.isReplaced || !isOvertaken) throw error;
    procedure.log(`the primary has changed; checking the servers again`);
    await procedure.hold.release();
    const rest = await planMinorUpgrade(procedure);
    if (rest.versions.isReplaced) throw error;
    return runMinorUpgrade(procedure, rest);
  }
}
