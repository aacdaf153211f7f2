import { withoutPort } from '@holdfast/model';
import { type Cluster, type ClusterNode, nodeNumber } from '../cluster.ts';
import { type CommandCall, CommandFailure, EXIT, succeed, type ToolResult } from '../command-call.ts';
import { type GivenOptions, lastOf, type OptionRule } from '../read-options.ts';
import { timeText } from '../time-text.ts';
import { readCorosyncOptions, versionText } from './corosync-options.ts';

const RULES: readonly OptionRule[] = [
  { names: ['s'], value: 'none' },
  { names: ['l'], value: 'none' },
  { names: ['i'], value: 'none' },
  { names: ['a'], value: 'none' },
  { names: ['p'], value: 'none' },
  { names: ['H'], value: 'none' },
  { names: ['o'], value: 'text' },
  { names: ['V'], value: 'none' },
];

const ALTERNATIVES = {
  m: 'holdfast status --watch',
  'v n': 'no action is needed, because every voter has exactly one vote',
  e: 'holdfast cluster remove NODE, for a voter that is permanently lost',
  f: 'holdfast cluster remove NODE, for a witness',
};

/** Exit code of `-s` without quorum. */
const NOT_QUORATE = 2;

/** Implements `corosync-quorumtool`, which shows the quorum state, the votes and the online nodes. */
export async function corosyncQuorumtool(call: CommandCall, cluster: Cluster): Promise<ToolResult> {
  const given = readCorosyncOptions(call, RULES, ALTERNATIVES);
  if (given.has('V')) return succeed(versionText(call.program));
  const status = await cluster.status();
  const voters = new Set(status.nodes.flatMap(({ name, voter }) => (voter ? [name] : [])));
  const present = cluster.nodes().filter(({ online }) => online);
  const table = await memberTable(given, cluster, present, voters);
  if (lastOf(given, ['s', 'l']) === 'l') return succeed(table);
  const { votes, quorate, term } = status;
  const ids = present.map(({ name }) => Number(nodeNumber(cluster, name)));
  const ring = `${Math.min(...ids).toString(16)}.${term.toString(16)}`;
  const text = [
    'Quorum information',
    '------------------',
    `Date:             ${timeText(Math.floor(Date.now() / 1000))}`,
    'Quorum provider:  holdfast',
    `Nodes:            ${present.length}`,
    `Node ID:          ${idText(given, nodeNumber(cluster, cluster.self))}`,
    `Ring ID:          ${ring}`,
    `Quorate:          ${quorate ? 'Yes' : 'No'}`,
    '',
    'Votequorum information',
    '----------------------',
    `Expected votes:   ${votes.total}`,
    `Highest expected: ${votes.total}`,
    `Total votes:      ${votes.present}`,
    `Quorum:           ${votes.needed} ${quorate ? ' ' : 'Activity blocked'}`,
    `Flags:            ${quorate ? 'Quorate ' : ''}`,
    '',
  ].join('\n');
  return { code: quorate ? EXIT.ok : NOT_QUORATE, stdout: `${text}${table}`, stderr: '' };
}

async function memberTable(
  given: GivenOptions,
  cluster: Cluster,
  present: readonly ClusterNode[],
  voters: ReadonlySet<string>,
): Promise<string> {
  const reach = given.has('i') || given.has('a') ? ((await cluster.reach?.()) ?? []) : [];
  const rows = present.map(({ name }) => {
    const known = reach.find((each) => each.name === name)?.addresses ?? [];
    const [first = name, ...others] = known.map(withoutPort);
    // The node name stands in for a reverse lookup of the first address.
    const all = [given.has('i') ? first : name, ...(given.has('a') ? others : [])];
    return { name, id: nodeNumber(cluster, name), shown: all.join(', ') };
  });
  rows.sort(orderOf(given.get('o') ?? 'a'));
  const device = (text: string) => (given.has('p') ? `${text.padStart(10)} ` : '');
  const lines = rows.map(({ name, id, shown }) => {
    const votes = String(Number(voters.has(name))).padStart(10);
    const local = name === cluster.self ? ' (local)' : '';
    return `${idText(given, id).padStart(10)} ${votes} ${device('NR')}${shown}${local}\n`;
  });
  const head = `${'Nodeid'.padStart(10)} ${'Votes'.padStart(10)} ${device('Qdevice')}Name\n`;
  return `\nMembership information\n----------------------\n${head}${lines.join('')}`;
}

interface Row {
  readonly id: string;
  readonly shown: string;
}

/** Returns the comparator for `-o`. Address order equals node id order, as in Corosync. @throws CommandFailure */
function orderOf(text: string): (a: Row, b: Row) => number {
  if (/^[ai]/.test(text)) return (a, b) => Number(a.id) - Number(b.id);
  if (text.startsWith('n')) return (a, b) => (a.shown < b.shown ? -1 : 1);
  const orders = 'valid orders are a(address), i(node ID) or n(name)';
  throw new CommandFailure(EXIT.invalidParameter, `Invalid ordering option. ${orders}`);
}

function idText(given: GivenOptions, id: string): string {
  return given.has('H') ? `0x${Number(id).toString(16).padStart(8, '0')}` : id;
}
