import { nodesOf } from '../status/resource-state.ts';
import type { DatabaseState } from './database-state.ts';

/** Describes a failed action of the database on one of these nodes. */
export function troubleIn(state: DatabaseState, nodes: readonly string[]): string | undefined {
  const [failure] = nodes.flatMap((node) => state.failuresOn(node));
  return failure && `${failure.operation} failed on ${failure.node}: ${failure.exitReason ?? failure.rcCode}`;
}

/** Returns what a database with a primary still lacks: a replica on one of these nodes, or its address. */
export function missingPart(state: DatabaseState, nodes: readonly string[]): string | undefined {
  const replicas = nodes.filter((node) => node !== state.primary);
  const problem = replicas.map((node) => state.replicaProblem(node)).find(Boolean);
  if (problem !== undefined) return troubleIn(state, nodes) ?? problem;
  const uncounted = replicas.find((node) => !state.isCounted(node));
  if (uncounted !== undefined) return `commits do not wait for ${uncounted} yet`;
  const address = `${state.id}-address`;
  if (state.address === undefined || nodesOf(state.status, address).join() === state.primary)
    return undefined;
  return stoppedAddress(state, address) ?? `${address} has not followed the primary yet`;
}

/** Says that a virtual IP is not running, and why. Returns undefined if it is. */
export function stoppedAddress({ status }: DatabaseState, address: string): string | undefined {
  if (nodesOf(status, address).length > 0) return undefined;
  const failure = status.failures.find(({ resource }) => resource === address);
  return `${address} is not running${failure?.exitReason ? `: ${failure.exitReason}` : ''}`;
}
