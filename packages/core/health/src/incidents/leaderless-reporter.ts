import type { NodeReport } from '@holdfast/protocol';

/**
 * Returns whether this node reports for the nodes that it reaches while there is no leader: the first voter by name
 * does. Non-voters do not see each other, so one of them reports only if it reaches no voter.
 */
export function reportsWithoutLeader(self: string, nodes: readonly NodeReport[]): boolean {
  const present = nodes.filter(({ state }) => state === 'online' || state === 'pending');
  const voters = present.filter(({ voter }) => voter);
  const [first = self] = (voters.length > 0 ? voters : present).map(({ name }) => name).sort();
  return first === self;
}
