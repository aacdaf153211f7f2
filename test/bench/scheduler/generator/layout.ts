import { seededRandom } from './random.ts';
import { element, nvpair, type Xml } from './xml.ts';

export type Role = 'started' | 'promoted' | 'unpromoted';

export const FENCE_DEVICE = { id: 'fencer', class: 'stonith', type: 'fence_xvm' } as const;
const GROUP_SIZE = 4;

export const nodeName = (node: number): string => numbered('node', node, 3);

/** Returns the agent of a generated primitive. */
export function agentOf(id: string) {
  if (id === FENCE_DEVICE.id) return FENCE_DEVICE;
  return {
    id,
    class: 'ocf',
    provider: 'pacemaker',
    type: id.startsWith('prrsc') ? 'Stateful' : 'Dummy',
  } as const;
}

function numbered(prefix: string, number: number, digits = 4): string {
  return prefix + String(number).padStart(digits, '0');
}

function primitive(id: string): Xml {
  const op = (suffix: string, name: string, interval: string, role?: string) =>
    element('op', { id: `${id}-${suffix}`, name, interval, role, timeout: '20s' });
  const monitors =
    agentOf(id).type === 'Stateful'
      ? [op('mon-p', 'monitor', '9s', 'Promoted'), op('mon-u', 'monitor', '10s', 'Unpromoted')]
      : [op('mon', 'monitor', '10s')];
  const operations = [op('start', 'start', '0s'), op('stop', 'stop', '0s'), ...monitors];
  return element('primitive', agentOf(id), [element('operations', {}, operations)]);
}

/**
 * The resources and constraints of a generated cluster, and a placement that satisfies them. Of the primitives, 40 %
 * are in groups, 4 % in anonymous clones and 4 % in promotable clones. The first clone runs on every node.
 */
export class Layout {
  readonly resources: Xml[] = [element('primitive', FENCE_DEVICE)];
  readonly constraints: Xml[] = [];
  /** The role of each primitive on the nodes where it runs. */
  readonly roles = new Map<string, Map<number, Role>>([[FENCE_DEVICE.id, new Map([[0, 'started']])]]);
  /** The last node that runs a group or a standalone primitive. */
  lastUsedNode = 0;
  readonly #nodes: number;
  readonly #random = seededRandom(1);
  readonly #counts = { loc: 0, col: 0, ord: 0 };
  #turn = 0;

  constructor(nodes: number, primitives: number) {
    this.#nodes = nodes;
    const groups = Math.floor((primitives * 0.4) / GROUP_SIZE);
    const clones = primitives < 5 ? 0 : Math.max(1, Math.floor(primitives * 0.04));
    for (let at = 0; at < clones; at++)
      this.#addClone('cl', at, at === 0 ? nodes : Math.min(nodes, 4), at === 0 ? 0 : this.#random(nodes));
    const primaries = Array.from({ length: clones }, () => this.#random(nodes));
    for (const [at, node] of primaries.entries()) this.#addClone('pr', at, Math.min(nodes, 3), node);
    for (let at = 0; at < groups; at++) this.#addGroup(at, primaries);
    const leaders: [id: string, node: number][] = [];
    for (let at = 0; at < primitives - groups * GROUP_SIZE - 2 * clones; at++) {
      const id = numbered('rsc', at);
      this.resources.push(primitive(id));
      this.#place([id], this.#constrain(id, at % 10, leaders));
    }
  }

  #addClone(prefix: 'cl' | 'pr', number: number, width: number, firstNode: number): void {
    const [id, child] = [numbered(prefix, number), numbered(`${prefix}rsc`, number)];
    const common = { interleave: true, 'clone-max': width };
    const meta = prefix === 'pr' ? { promotable: true, ...common, 'promoted-max': 1 } : common;
    const pairs = Object.entries(meta).map(([name, value]) => nvpair(`${id}-meta-${name}`, name, value));
    this.resources.push(
      element('clone', { id }, [element('meta_attributes', { id: `${id}-meta` }, pairs), primitive(child)]),
    );
    const roles = new Map<number, Role>();
    for (let at = 0; at < width; at++)
      roles.set((firstNode + at) % this.#nodes, prefix === 'cl' ? 'started' : 'unpromoted');
    if (prefix === 'pr') roles.set(firstNode, 'promoted');
    this.roles.set(child, roles);
  }

  /** Every tenth group follows the promoted instance of a clone. */
  #addGroup(number: number, primaries: readonly number[]): void {
    const id = numbered('grp', number);
    const members = Array.from({ length: GROUP_SIZE }, (_, at) => `${id}m${at}`);
    this.resources.push(element('group', { id }, members.map(primitive)));
    const clone = (number / 10) % primaries.length;
    const node = number % 10 === 0 ? (primaries[clone] ?? 0) : this.#nextNode();
    if (number % 10 === 0) {
      this.#colocate(id, numbered('pr', clone), 'INFINITY', 'Promoted');
      this.#order(numbered('pr', clone), id, 'Mandatory', 'promote');
    }
    if (number % 10 === 1) this.#locate(id, node, '50');
    this.#place(members, node);
  }

  /** Adds one of ten kinds of constraints to a standalone primitive, and returns its node. */
  #constrain(id: string, kind: number, leaders: [id: string, node: number][]): number {
    const nodes = this.#nodes;
    if (kind >= 5 && kind <= (nodes > 1 ? 8 : 7)) {
      const [leader, node] = leaders[this.#random(leaders.length)] ?? ['', 0];
      this.#colocate(id, leader, { 7: '20', 8: '-INFINITY' }[kind] ?? 'INFINITY');
      if (kind === 8) return (node + 1 + this.#random(nodes - 1)) % nodes;
      this.#order(leader, id, kind === 7 ? 'Optional' : 'Mandatory');
      return node;
    }
    const node = this.#nextNode();
    if (kind === 9) {
      this.#order('cl0000', id, 'Mandatory');
      this.#colocate(id, 'cl0000', 'INFINITY');
    } else leaders.push([id, node]);
    if (kind === 0) this.#locate(id, node, '50');
    if (kind === 1 && nodes > 1) this.#locate(id, (node + 1) % nodes, '-INFINITY');
    if (kind === 2) this.#preferRack(id, node);
    return node;
  }

  #nextNode(): number {
    return this.#turn++ % this.#nodes;
  }

  #nextId(prefix: 'loc' | 'col' | 'ord'): string {
    return numbered(prefix, this.#counts[prefix]++, 5);
  }

  #place(ids: readonly string[], node: number): void {
    for (const id of ids) this.roles.set(id, new Map([[node, 'started']]));
    this.lastUsedNode = Math.max(this.lastUsedNode, node);
  }

  #locate(rsc: string, node: number, score: string): void {
    this.constraints.push(
      element('rsc_location', { id: this.#nextId('loc'), rsc, node: nodeName(node), score }),
    );
  }

  #preferRack(rsc: string, node: number): void {
    const id = this.#nextId('loc');
    const expression = element('expression', {
      id: `${id}-expr`,
      attribute: 'rack',
      operation: 'eq',
      value: rackOf(node),
    });
    this.constraints.push(
      element('rsc_location', { id, rsc }, [element('rule', { id: `${id}-rule`, score: 30 }, [expression])]),
    );
  }

  #colocate(rsc: string, primary: string, score: string, role?: string): void {
    const id = this.#nextId('col');
    this.constraints.push(
      element('rsc_colocation', { id, rsc, 'with-rsc': primary, 'with-rsc-role': role, score }),
    );
  }

  #order(first: string, then: string, kind: string, firstAction?: string): void {
    const actions = firstAction ? { 'first-action': firstAction, 'then-action': 'start' } : {};
    this.constraints.push(element('rsc_order', { id: this.#nextId('ord'), first, ...actions, then, kind }));
  }
}

export function rackOf(node: number): string {
  return `r${node % 4}`;
}
