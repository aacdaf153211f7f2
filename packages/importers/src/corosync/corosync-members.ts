import { isOn } from './option-outcomes.ts';
import { type CorosyncSection, entriesOf, entryOf, sectionsOf } from './parse-corosync.ts';

/** A node as listed in Pacemaker's configuration. */
export interface NamedNode {
  /** The node's Corosync node id. */
  readonly id: string;
  readonly name: string;
}

/** A node of the cluster being imported. */
export interface CorosyncMember {
  readonly name: string;
  /** Address or host name of each link. Empty if the files do not contain them. */
  readonly addresses: readonly string[];
  readonly line: number;
}

/** Maximum number of Corosync links; knet supports eight. */
const MAX_LINKS = 8;

/**
 * Returns the nodes listed in a `corosync.conf` or, if it lists none (multicast), those in Pacemaker's configuration. A
 * node without a name gets the name that Pacemaker has for its node id.
 */
export function corosyncMembers(root: CorosyncSection, nodes: readonly NamedNode[]): CorosyncMember[] {
  const listed = sectionsOf(root, 'nodelist.node');
  const clearHighBit = isOn(entryOf(root, 'totem.clear_node_high_bit')?.value);
  const nameOfNodeId = (addresses: readonly string[], id = nodeIdOf(addresses[0] ?? '', clearHighBit)) =>
    nodes.find((each) => each.id === id)?.name;
  if (listed.length > 0)
    return listed.map((node) => {
      const own = (key: string): string | undefined => entryOf(node, key)?.value || undefined;
      const addresses = Array.from({ length: MAX_LINKS }, (_, link) => own(`ring${link}_addr`)).filter(
        isDefined,
      );
      const [first = ''] = addresses;
      const name = own('name') ?? nameOfNodeId(addresses, own('nodeid')) ?? nameOfNodeId(addresses) ?? first;
      return { name, addresses, line: node.line };
    });
  const rings = sectionsOf(root, 'totem.interface')
    .map((ring, at) => ({
      number: Number(entryOf(ring, 'ringnumber')?.value ?? entryOf(ring, 'linknumber')?.value ?? at),
      members: entriesOf(ring).filter(({ path }) => path === 'member.memberaddr'),
    }))
    .sort((a, b) => a.number - b.number);
  const [first] = rings;
  if (first && first.members.length > 0)
    return first.members.map(({ value, line }, at) => {
      const addresses = rings.map(({ members }) => members[at]?.value).filter(isDefined);
      return { name: nameOfNodeId([value]) ?? value, addresses, line };
    });
  const network = entryOf(root, 'totem.interface.bindnetaddr');
  return nodes.map(({ id, name }) => {
    const address = addressOf(id, network?.value ?? '', clearHighBit);
    return { name, addresses: address === undefined ? [] : [address], line: network?.line ?? 1 };
  });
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

function isDefined(value: string | undefined): value is string {
  return value !== undefined;
}
