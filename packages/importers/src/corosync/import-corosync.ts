import { HoldfastError, isSecretName } from '@holdfast/model';
import type { ForeignFile, ImportReport, MachineSettings, Outcome } from '../import-result.ts';
import { type CorosyncMember, corosyncMembers, type NamedNode } from './corosync-members.ts';
import { ignoredLines, outcomeOf } from './option-outcomes.ts';
import { type CorosyncSection, entriesOf, entryOf, parseCorosync } from './parse-corosync.ts';

/** Context for importing a `corosync.conf`. */
export interface CorosyncContext {
  readonly nodes: readonly NamedNode[];
  /** Resolves a host name to an address. Returns undefined if the name is unknown. */
  readonly resolve: (name: string) => string | undefined;
}

/** A valid `corosync.conf` has at least one of these sections. */
const SECTIONS = ['totem', 'nodelist', 'quorum'];
/** The allowed range of `detectionTimeoutMs` in `holdfast.json`, and the default heartbeat interval. */
const DETECTION_MS = { least: 100, most: 60_000 };
const HEARTBEAT_MS = 200;
/** Corosync's default `token_coefficient`: the milliseconds added for each node beyond the second. */
const TOKEN_COEFFICIENT_MS = 650;

/** Imports a `corosync.conf` of Corosync 1 to 3. @throws HoldfastError CONFIG_SYNTAX */
export function importCorosync(
  { name: file, text }: ForeignFile,
  { nodes, resolve }: CorosyncContext,
  list: ImportReport,
): readonly MachineSettings[] {
  const root = parseCorosync(text, file);
  if (!root.sections.some(({ name }) => SECTIONS.includes(name)))
    throw new HoldfastError(
      'CONFIG_SYNTAX',
      { problem: `not a corosync.conf: expected one of the sections ${SECTIONS.join(', ')}` },
      { source: file, line: 1, column: 1 },
    );
  const members = corosyncMembers(root, nodes);
  const timing = timingOf(root, members.length);
  for (const entry of entriesOf(root)) {
    const { path, key, value, line } = entry;
    // Skip link addresses, which `linksOf` reports per node below.
    if (/^nodelist\.node\.ring\d_addr$/.test(path)) continue;
    // `key` is the cluster's encryption key, so its value is omitted like other secrets.
    const subject = key === 'key' || isSecretName(key) ? path : `${path}: ${value}`;
    const result = timing?.fates.get(path) ?? outcomeOf(entry, members.length);
    list.add(result[0], file, line, subject, result[1]);
  }
  for (const line of ignoredLines(root))
    list.add('dropped', file, line, 'this line', 'invalid syntax, which Corosync cannot parse either');
  return members.map((member) => ({
    name: member.name,
    ...linksOf(member, resolve, (outcome, subject, reason) =>
      list.add(outcome, file, member.line, subject, reason),
    ),
    ...timing?.settings,
  }));
}

/** Converts an explicit token timeout to failure detection settings, as it usually means that the hosts pause. */
function timingOf(root: CorosyncSection, members: number) {
  const written = Number(entryOf(root, 'totem.token')?.value);
  if (!(written > 0)) return undefined;
  const coefficientMs = Number(entryOf(root, 'totem.token_coefficient')?.value ?? TOKEN_COEFFICIENT_MS);
  const isListed = root.sections.some(({ name }) => name === 'nodelist');
  const wholeMs = written + (isListed && members > 2 ? (members - 2) * coefficientMs : 0);
  const detectionTimeoutMs = Math.min(Math.max(wholeMs, DETECTION_MS.least), DETECTION_MS.most);
  const heartbeatIntervalMs = Math.min(HEARTBEAT_MS, Math.floor(detectionTimeoutMs / 5));
  const isSame = detectionTimeoutMs === written;
  const why = isSame ? '' : `, derived from the effective token timeout with ${members} nodes`;
  return {
    settings: {
      detectionTimeoutMs,
      ...(heartbeatIntervalMs === HEARTBEAT_MS ? {} : { heartbeatIntervalMs }),
    },
    fates: new Map<string, Outcome>([
      ['totem.token', [isSame ? 'kept' : 'changed', `detectionTimeoutMs is ${detectionTimeoutMs}${why}`]],
      ['totem.token_coefficient', ['kept', 'included in detectionTimeoutMs']],
    ]),
  };
}

function linksOf(
  { name, addresses }: CorosyncMember,
  resolve: (name: string) => string | undefined,
  report: (outcome: 'kept' | 'changed', subject: string, reason: string) => void,
): Pick<MachineSettings, 'links'> {
  const subject = `addresses of ${name}`;
  if (addresses.length === 0) {
    report(
      'changed',
      subject,
      'the file has no address for this node: pass --address IP to cluster init or cluster join on that node',
    );
    return {};
  }
  const links = addresses.map((address) => (isAddress(address) ? address : (resolve(address) ?? address)));
  const unknown = links.filter((each) => !isAddress(each));
  if (unknown.length > 0)
    report('changed', subject, `cannot resolve ${unknown.join(', ')}: enter the IP address in "links"`);
  else report('kept', subject, `${links.length === 1 ? 'link' : 'links'} ${links.join(', ')}`);
  return { links };
}

/** Roughly distinguishes an IP address from a host name. The daemon validates it fully. */
function isAddress(text: string): boolean {
  return /^[\d.]+$/.test(text) || text.includes(':');
}
