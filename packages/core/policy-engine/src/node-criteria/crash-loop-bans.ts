import { INFINITY_SCORE, integerOr } from '@holdfast/model';
import type { ClusterState } from '../state/cluster-state.ts';
import type { NodeInstance } from '../state/node-instance.ts';
import type { ResourceInstance } from '../state/resource-instance.ts';
import { Role } from '../state/role.ts';
import { failCount, hasFailures } from '../steps/fail-counts.ts';
import { addLocation, adjustScore, type LiftableBan } from '../steps/locations.ts';
import { DESCRIBED_SOURCE } from '../steps/obstacles.ts';

/*
 * A resource leaves a node on which it is in a crash loop. An instance of a clone may have nowhere to go, so its
 * promoted role and the resources that are colocated with the clone leave too.
 *
 * These bans are only preferences. `review/costly-bans.ts` lifts one if the plan without it runs more. A resource that
 * fails everywhere thus visits each node once, or twice if its runs are long, and is then restarted in place.
 */

/** Failures on different nodes belong to one outage if less than this lies between them. Seconds. */
export const SAME_OUTAGE_SECONDS = 10;
/** How long a ban lasts after the resource's last failure. It doubles with each further failure on the node. Seconds. */
const BAN_SECONDS = { first: 15 * 60, longest: 24 * 3600 };

const KEEPS_FAILING = `${DESCRIBED_SOURCE}the instance on the node keeps failing`;
const NEEDED_HERE = `${DESCRIBED_SOURCE}more resources can run if it returns to the node`;

/**
 * Returns the name of the transient attribute with which a node reports a crash loop. Its value is the epoch second at
 * which the loop began. The name has the form of a failure attribute, so it is cleared and hidden like the fail count.
 */
export function crashLoopAttribute(instance: string): string {
  return `last-failure-${instance}#crash-loop_0`;
}

/** Returns the key that, among the lifted ones, sends a resource back to the node of its ban. */
export function returnKey(key: string): string {
  return `${key} return`;
}

/** Applies the bans for crash loops, except for those with a key in `lifted`. */
export function banCrashLoops(state: ClusterState, lifted: ReadonlySet<string>): LiftableBan[] {
  const failing = state.nodes.filter(hasFailures);
  if (failing.length === 0) return [];
  const byHistory = Map.groupBy(state.allResources.filter(isWanted), ({ unique, id, configured }) =>
    unique ? id : configured.id,
  );
  const bans: LiftableBan[] = [];
  for (const [id, instances] of byHistory)
    for (const { node, isOld } of loopsOf(state, instances[0] as ResourceInstance, id, failing))
      for (const { subject, leaves, apply, ...ban } of avoidances(state, id, instances, node)) {
        const key = `${subject} ${node.name}`;
        if (leaves) state.shouldLeave.add(leaves);
        if (lifted.has(returnKey(key)))
          for (const each of instances) adjustScore(each.top(), node, INFINITY_SCORE, NEEDED_HERE);
        if (lifted.has(key)) continue;
        apply();
        bans.push({ key, subject, instances: [], id, node, isOld, ...ban });
      }
  return bans;
}

function isWanted({ isPrimitive, managed, removed, nextRole }: ResourceInstance): boolean {
  return isPrimitive && managed && !removed && nextRole !== Role.stopped;
}

/** Returns the nodes on which a resource is in a crash loop, unless it has since been stable for long enough. */
function loopsOf(
  state: ClusterState,
  resource: ResourceInstance,
  id: string,
  nodes: readonly NodeInstance[],
) {
  if (!nodes.some(({ attributes }) => attributes.has(crashLoopAttribute(id)))) return [];
  const failures = nodes.map((node) => ({ node, ...failCount(state, resource, node, { effective: true }) }));
  const newestSeconds = Math.max(...failures.map(({ lastFailure }) => lastFailure));
  const loops = failures.flatMap(({ node, count, lastFailure }) => {
    const began = node.attributes.get(crashLoopAttribute(id));
    const endSeconds =
      newestSeconds + Math.min(BAN_SECONDS.longest, BAN_SECONDS.first * 2 ** Math.max(0, count - 2));
    if (began === undefined || count === 0 || state.nowSeconds >= endSeconds) return [];
    state.recheckBy(endSeconds);
    return { node, beganSeconds: integerOr(began, 0), lastFailure };
  });
  const outageSeconds = Math.max(...loops.map(({ beganSeconds }) => beganSeconds)) - SAME_OUTAGE_SECONDS;
  return loops.map(({ node, lastFailure }) => ({ node, isOld: lastFailure < outageSeconds }));
}

interface Avoidance extends Pick<LiftableBan, 'subject'>, Partial<Pick<LiftableBan, 'instances'>> {
  /** The resource that is banned. Absent if only a role is. */
  readonly leaves?: ResourceInstance;
  readonly apply: () => void;
}

/** Yields what should leave a node. Nothing that works there is interrupted for its past. */
function* avoidances(
  state: ClusterState,
  id: string,
  instances: readonly ResourceInstance[],
  node: NodeInstance,
): Generator<Avoidance> {
  const [first] = instances as [ResourceInstance];
  const top = first.top();
  const working = instances.filter((each) => worksOn(each, node));
  // With any `migration-threshold`, the operator has decided when the resource moves.
  const mayMove = !first.meta.has('migration-threshold');
  const ban = (leaves: ResourceInstance, source: string) => ({
    leaves,
    apply: () => adjustScore(leaves, node, -INFINITY_SCORE, source),
  });
  if (mayMove && working.length === 0)
    yield { subject: id, instances, ...ban(first.unique ? first : top, 'crash loop') };
  if (!top.isClone) return;
  const promoted = (mayMove ? working : instances).filter(({ role }) => role === Role.promoted);
  if (top.promotable && !promoted.some(({ runningOn }) => runningOn.includes(node))) {
    const nodes = [{ node, score: -INFINITY_SCORE }];
    const apply = () => addLocation(state, { id: KEEPS_FAILING, resource: top, nodes, role: Role.promoted });
    yield { subject: `${id} promoted`, apply };
  }
  for (const { dependent, score, primaryRole } of mayMove ? top.colocatedWithThis : []) {
    const staysPut = working.length > 0 && dependent.primitives().some((each) => worksOn(each, node));
    if (score > 0 && primaryRole !== Role.promoted && !dependent.top(true).isCollective && !staysPut)
      yield { subject: `${dependent.id} beside ${id}`, ...ban(dependent, KEEPS_FAILING) };
  }
}

function worksOn({ runningOn, failed, stopByFailure }: ResourceInstance, node: NodeInstance): boolean {
  return runningOn.includes(node) && !(failed && stopByFailure);
}
