import { INFINITY_SCORE, integerOr } from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { failCount, hasFailures } from '../steps/fail-counts.ts';
import { adjustScore } from '../steps/locations.ts';

/*
 * A resource leaves a node on which it is in a crash loop, but only for a node that can take it. Whether one can
 * depends on every constraint, so the engine first bans the resource, and runs again without the ban if the resource
 * is then not placed. A resource that fails everywhere thus visits each node once, or twice if its runs are
 * long, and then stays where the ordinary scores put it.
 */

/** The ban of a resource from one node. */
export interface CrashLoopBan {
  /** Identifies the ban across runs of the engine. */
  readonly key: string;
  /** The resource, or all instances of an anonymous clone. */
  readonly instances: readonly ResourceInstance[];
  /** Whether the resource last failed on the node before its present outage, so that the node deserves another try. */
  readonly isOld: boolean;
}

/** Failures on different nodes belong to one outage if less than this lies between them. Seconds. */
export const SAME_OUTAGE_SECONDS = 10;

/**
 * Returns the name of the transient attribute with which a node reports a crash loop. Its value is the epoch second at
 * which the loop began. The name has the form of a failure attribute, so it is cleared and hidden like the fail count.
 */
export function crashLoopAttribute(instance: string): string {
  return `last-failure-${instance}#crash-loop_0`;
}

/** Bans resources from the nodes on which they are in a crash loop, except for the bans with a key in `lifted`. */
export function banCrashLoops(state: ClusterState, lifted: ReadonlySet<string>): CrashLoopBan[] {
  const failing = state.nodes.filter(hasFailures);
  if (failing.length === 0) return [];
  const byHistory = Map.groupBy(state.allResources.filter(mayMove), ({ unique, id, configured }) =>
    unique ? id : configured.id,
  );
  return [...byHistory].flatMap(([id, instances]) => {
    const [first] = instances as [ResourceInstance];
    const loops = failing.flatMap((node) => loopOn(state, first, node, id) ?? []);
    const outageSeconds = Math.max(...loops.map(({ beganSeconds }) => beganSeconds)) - SAME_OUTAGE_SECONDS;
    return loops.flatMap(({ node, lastSeconds }) => {
      const key = `${id} ${node.name}`;
      if (lifted.has(key) || instances.some((each) => worksOn(each, node))) return [];
      adjustScore(first.unique ? first : first.top(), node, -INFINITY_SCORE, 'crash loop');
      return { key, instances, isOld: lastSeconds < outageSeconds };
    });
  });
}

/** Returns the keys of the bans to lift because their resource was not placed: the old ones, or else all. */
export function bansToLift(bans: readonly CrashLoopBan[]): string[] {
  const harmful = bans.filter(({ instances }) => instances.some(({ assignedTo }) => !assignedTo));
  return [...Map.groupBy(harmful, ({ instances }) => instances).values()].flatMap((own) => {
    const old = own.filter(({ isOld }) => isOld);
    return (old.length > 0 ? old : own).map(({ key }) => key);
  });
}

/** With any `migration-threshold`, the operator has decided when the resource moves. */
function mayMove({ isPrimitive, managed, removed, nextRole, meta }: ResourceInstance): boolean {
  return isPrimitive && managed && !removed && nextRole !== Role.stopped && !meta.has('migration-threshold');
}

function loopOn(state: ClusterState, resource: ResourceInstance, node: NodeInstance, id: string) {
  const began = node.attributes.get(crashLoopAttribute(id));
  if (began === undefined) return undefined;
  const { count, lastFailure } = failCount(state, resource, node, { effective: true });
  return count > 0 ? { node, beganSeconds: integerOr(began, 0), lastSeconds: lastFailure } : undefined;
}

/** An instance is not interrupted for its past. It leaves the node at its next failure. */
function worksOn({ runningOn, failed, stopByFailure }: ResourceInstance, node: NodeInstance): boolean {
  return runningOn.includes(node) && !(failed && stopByFailure);
}
