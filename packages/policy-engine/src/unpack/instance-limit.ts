import { type Clone, LIMITS } from '@holdfast/model';
import type { UnpackContext } from './unpack-context.ts';

/**
 * Returns how many of a clone's requested instances to create. The number is capped because each instance costs memory
 * and time per node, even if it cannot run, and nothing else limits it.
 */
export function boundedInstances(context: UnpackContext, clone: Clone, wanted: number): number {
  const { id, child } = clone;
  const members = child.kind === 'group' ? Math.max(1, child.members.length) : 1;
  const left = Math.floor((LIMITS.instancesTogether - context.instancesMade) / members);
  const most = Math.max(context.nodesSeen, Math.floor(LIMITS.instances / members));
  const made = Math.max(0, Math.min(wanted, most, left));
  context.instancesMade += made * members;
  if (made < wanted) context.state.warnings.push(`${id}: of ${wanted} instances only ${made} are considered`);
  return made;
}
