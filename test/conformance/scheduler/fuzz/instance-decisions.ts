import type { Clone } from '@holdfast/model';

/** The node and role of an instance before or after a decision. */
interface Placement {
  readonly node: string;
  /** `Promoted` or empty. Started and Unpromoted are equivalent in a promotable clone. */
  readonly role: string;
}

/** A parsed decision about a clone instance, in the form that the comparison levels use. */
interface InstanceDecision {
  readonly verb: string;
  readonly from: Placement | undefined;
  readonly to: Placement | undefined;
  /** The suffix: `(blocked)` or empty. */
  readonly rest: string;
}

const ROLE = '(Promoted|Unpromoted|Started|Stopped)?';

/** Parses a decision whose subject matches the pattern `name`. Returns undefined for other subjects. */
function readInstanceDecision(name: string, decision: string): InstanceDecision | undefined {
  const about = new RegExp(`^\\*([A-Z][a-z-]*?)${name}\\((.*?)\\)(.*)$`);
  const [, verb, place = '', rest = ''] = about.exec(decision) ?? [];
  return verb === undefined ? undefined : { verb, ...placementsOf(verb, place), rest };
}

function placementsOf(
  verb: string,
  place: string,
): { from: Placement | undefined; to: Placement | undefined } {
  const change = new RegExp(`^${ROLE}(.*?)->${ROLE}(.*?)(Promoted|Unpromoted)?$`).exec(place);
  if (change === null) {
    const [, role, node = ''] = new RegExp(`^${ROLE}(.*)$`).exec(place) ?? [];
    const placement = { node, role: roleOf(role) };
    return { from: verb === 'Start' ? undefined : placement, to: verb === 'Stop' ? undefined : placement };
  }
  const [, before, fromNode = '', after, toNode = '', both] = change;
  const to = { node: toNode, role: roleOf(after ?? both) };
  if (before === 'Stopped') return { from: undefined, to };
  return { from: { node: fromNode === '' ? toNode : fromNode, role: roleOf(before ?? both) }, to };
}

function roleOf(role: string | undefined): string {
  return role === 'Promoted' ? role : '';
}

/** Returns the IDs of the primitives in a clone. */
export function leavesOf({ child }: Clone): string[] {
  return child.kind === 'group' ? child.members.map(({ id }) => id) : [child.id];
}

/** Returns a pattern that matches the decisions and actions of a clone, its groups and its instances. */
export function factAbout(clone: Clone): RegExp {
  const id = `(${[clone.id, clone.child.id, ...leavesOf(clone)].join('|')})`;
  return new RegExp(`^(\\*[A-Z][a-z-]*?${id}:\\d+\\(|(pseudo_event|rsc_op|crm_event) ${id}(:\\d+)?_)`);
}

/** The combined effect of the decisions about one cloned primitive. */
interface Effect {
  /** The nodes that an active instance leaves. */
  readonly left: readonly string[];
  /** The nodes on which an instance stays but undergoes something other than a role change. */
  readonly disturbed: readonly string[];
  /** The nodes on which an instance changes role. */
  readonly roles: readonly string[];
  /** The net change in the number of instances, by role and node. */
  readonly net: ReadonlyMap<string, number>;
}

export function effectOf(name: string, decisions: readonly string[]): Effect {
  const left: string[] = [];
  const disturbed: string[] = [];
  const roles: string[] = [];
  const net = new Map<string, number>();
  for (const decision of decisions) {
    const read = readInstanceDecision(name, decision);
    if (read === undefined) continue;
    const { verb, from, to, rest } = read;
    if (from !== undefined) count(net, `${from.role} ${from.node}${rest}`, -1);
    if (to !== undefined) count(net, `${to.role} ${to.node}${rest}`, 1);
    if (from?.node === to?.node) {
      const place = from?.node ?? '';
      (verb === 'Promote' || verb === 'Demote' ? roles : disturbed).push(place);
      continue;
    }
    if (from !== undefined) left.push(from.node);
    if (to !== undefined && to.role !== '') roles.push(to.node);
  }
  return { left, disturbed, roles, net };
}

function count(net: Map<string, number>, key: string, by: number): void {
  const sum = (net.get(key) ?? 0) + by;
  if (sum === 0) net.delete(key);
  else net.set(key, sum);
}

/** Returns whether both effects leave the same number of instances in each role on each node. */
export function sameNet(a: Effect, b: Effect): boolean {
  return a.net.size === b.net.size && [...a.net].every(([key, sum]) => b.net.get(key) === sum);
}
