import { matchNodeName } from '@holdfast/model';
import { isOn } from './option-outcomes.ts';
import { type CorosyncSection, entriesOf, entryOf, sectionsOf } from './parse-corosync.ts';

/** A node as listed in Pacemaker's configuration. */
export interface NamedNode {
  readonly id: string;
  readonly name: string;
}

/** A node of the cluster being imported. */
export interface CorosyncMember {
  readonly name: string;
  /** The address or host name on each ring, in the order of `ringsOf`. Undefined where the file has none. */
  readonly addresses: readonly (string | undefined)[];
  readonly line: number;
  /** How the addresses were inferred, if the file does not state them for this node. */
  readonly inference?: string;
}

/** A network of the cluster: a ring, or a link of knet. */
export interface CorosyncRing {
  readonly number: number;
  /** The ring's `interface` sections. The nodelist can also define a ring without one. */
  readonly interfaces: readonly CorosyncSection[];
  /** The value of `bindnetaddr`. */
  readonly network: string | undefined;
}

/** The numbers that a ring can have; knet supports eight links. */
const RING_NUMBERS = [0, 1, 2, 3, 4, 5, 6, 7];

/** Returns the rings that an `interface` section or the address of any node defines, by ascending number. */
export function ringsOf(root: CorosyncSection): CorosyncRing[] {
  const numbered = sectionsOf(root, 'totem.interface').map((section, at) => {
    const written = entryOf(section, 'ringnumber') ?? entryOf(section, 'linknumber');
    return { section, number: Number(/^\d+$/.exec(written?.value ?? '')?.[0] ?? at) };
  });
  const nodes = sectionsOf(root, 'nodelist.node');
  const listed = RING_NUMBERS.filter((number) => nodes.some((node) => entryOf(node, `ring${number}_addr`)));
  const numbers = [...new Set([...listed, ...numbered.map(({ number }) => number)])].sort((a, b) => a - b);
  return (numbers.length > 0 ? numbers : [0]).map((number) => {
    const interfaces = numbered.filter((each) => each.number === number).map(({ section }) => section);
    const network = interfaces.flatMap((each) => entryOf(each, 'bindnetaddr')?.value ?? []).at(-1);
    return { number, interfaces, network };
  });
}

/**
 * Returns the nodes listed in a `corosync.conf` or, if it lists none (multicast), those in Pacemaker's configuration. A
 * node without a name gets the name that Pacemaker has for its node id.
 */
export function corosyncMembers(root: CorosyncSection, nodes: readonly NamedNode[]): CorosyncMember[] {
  const rings = ringsOf(root);
  const listed = sectionsOf(root, 'nodelist.node');
  const clearHighBit = isOn(entryOf(root, 'totem.clear_node_high_bit')?.value);
  const names = nodes.map(({ name }) => name);
  const nameOfNodeId = (id: string | undefined) => nodes.find((each) => each.id === id)?.name;
  const nameOfAddress = (address: string) => nameOfNodeId(nodeIdOf(address, clearHighBit)) ?? address;
  // Node attributes belong to the CIB's spelling of a name, so the host must join under that one.
  const asInCib = (name: string): string => matchNodeName(names, name) ?? name;
  if (listed.length > 0)
    return listed.map((node) => {
      const own = (key: string): string | undefined => entryOf(node, key)?.value || undefined;
      const addresses = rings.map(({ number }) => own(`ring${number}_addr`));
      const first = addresses.find((each) => each !== undefined) ?? '';
      const name = own('name') ?? nameOfNodeId(own('nodeid')) ?? nameOfAddress(first);
      return { name: asInCib(name), addresses, line: node.line };
    });
  const lists = rings.map(({ interfaces }) =>
    interfaces.flatMap((each) => entriesOf(each)).filter(({ path }) => path === 'member.memberaddr'),
  );
  const [first = []] = lists;
  if (first.length > 0)
    return first.map(({ value, line }, at) => {
      // Only its position relates a member of one ring to a member of another, so the lists must be equally long.
      const addresses = lists.map((list) => (list.length === first.length ? list[at]?.value : undefined));
      const isPaired = addresses[1] !== undefined;
      const inference = isPaired ? { inference: 'matched by their order in the member lists' } : {};
      return { name: asInCib(nameOfAddress(value)), addresses, line, ...inference };
    });
  return nodes.map(({ id, name }) => ({
    name,
    // An automatic node id encodes the address on the first ring only.
    addresses: rings.map(({ network = '' }, at) =>
      at === 0 ? addressOf(id, network, clearHighBit) : undefined,
    ),
    line: rings[0]?.interfaces[0]?.line ?? 1,
    inference: 'derived from the node id',
  }));
}

/** Returns the addresses up to the first that is missing, because a link has the same position on every node. */
export function usableAddresses({ addresses }: CorosyncMember): string[] {
  const gap = addresses.indexOf(undefined);
  return (gap < 0 ? addresses : addresses.slice(0, gap)).filter((each) => each !== undefined);
}

/** Returns Corosync's automatic node id: the IPv4 address as a number, optionally with the high bit cleared. */
function nodeIdOf(address: string, clearHighBit: boolean): string | undefined {
  const octets = /^(\d+)\.(\d+)\.(\d+)\.(\d+)$/.exec(address)?.slice(1).map(Number);
  if (!octets) return undefined;
  const number = octets.reduce((sum, octet) => sum * 256 + octet, 0);
  return String(clearHighBit ? number % HIGH_BIT : number);
}

/** Recovers the IPv4 address from an automatic node id, if its first octet matches that of `network`. */
function addressOf(id: string, network: string, clearHighBit: boolean): string | undefined {
  const [begin = ''] = network.split('.');
  const number = Number(id) + (clearHighBit && Number(begin) > 127 ? HIGH_BIT : 0);
  const octets = [24, 16, 8, 0].map((bits) => Math.floor(number / 2 ** bits) % 256);
  return network.includes('.') && String(octets[0]) === begin ? octets.join('.') : undefined;
}

const HIGH_BIT = 2 ** 31;
