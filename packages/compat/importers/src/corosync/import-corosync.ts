import { HoldfastError, isSecretName } from '@holdfast/model';
import type { ForeignFile, ImportReport, MachineSettings, Outcome } from '../import-result.ts';
import {
  type CorosyncMember,
  type CorosyncRing,
  corosyncMembers,
  type NamedNode,
  ringsOf,
  usableAddresses,
} from './corosync-members.ts';
import { corosyncTiming } from './corosync-timing.ts';
import { differingQuorumDefaults, ignoredLines, outcomeOf } from './option-outcomes.ts';
import { entriesOf, entryOf, parseCorosync } from './parse-corosync.ts';

export interface CorosyncContext {
  readonly nodes: readonly NamedNode[];
  /** Resolves a host name to an address. Returns undefined if the name is unknown. */
  readonly resolve: (name: string) => string | undefined;
}

/** A valid `corosync.conf` has at least one of these sections. */
const SECTIONS = ['totem', 'nodelist', 'quorum'];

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
  const rings = ringsOf(root);
  const timing = corosyncTiming(root, members.length);
  const ofRings = ringOutcomes(rings, members);
  for (const entry of entriesOf(root)) {
    const { path, key, value, line } = entry;
    // Skip link addresses, which `linksOf` reports per node below.
    if (/^nodelist\.node\.ring[0-7]_addr$/.test(path)) continue;
    // `key` is the cluster's encryption key, so its value is omitted like other secrets.
    const subject = key === 'key' || isSecretName(key) ? path : `${path}: ${value}`;
    const translated = ofRings.get(line) ?? timing.outcomes.get(path);
    const [outcome, reason] = translated ?? outcomeOf(entry, members.length);
    const isReplaced = /^(totem|quorum)\.\w+$/.test(path) && entryOf(root, path)?.line !== line;
    if (isReplaced) list.add('dropped', file, line, subject, 'a later line replaces it');
    else list.add(outcome, file, line, subject, reason);
  }
  for (const line of ignoredLines(root))
    list.add('dropped', file, line, 'this line', 'invalid syntax, which Corosync cannot parse either');
  if (!entryOf(root, 'totem.token')) list.add('changed', file, 1, 'totem.token', timing.token[1]);
  for (const [path, reason] of differingQuorumDefaults(root, members.length))
    list.add('changed', file, 1, path, reason);
  return members.map((member) => {
    const { links, outcome } = linksOf(member, rings, resolve);
    list.add(outcome[0], file, member.line, `addresses of ${member.name}`, outcome[1]);
    return { name: member.name, ...(links.length > 0 ? { links } : {}), ...timing.settings };
  });
}

/** Returns the outcomes of the entries that define a ring, by line. A ring is kept only if every node has it. */
function ringOutcomes(
  rings: readonly CorosyncRing[],
  members: readonly CorosyncMember[],
): Map<number, Outcome> {
  const outcomes = new Map<number, Outcome>();
  for (const [at, { interfaces }] of rings.entries()) {
    const addresses = members.map((member) => usableAddresses(member)[at]);
    const isComplete = members.length > 0 && !addresses.includes(undefined);
    const ofRing: Outcome = isComplete
      ? ['kept', `link ${at + 1} in "links"`]
      : ['changed', `not imported for every node: enter each address on this ring as link ${at + 1}`];
    for (const { path, value, line } of interfaces.flatMap((each) => entriesOf(each))) {
      if (path === 'ringnumber' || path === 'linknumber') outcomes.set(line, ofRing);
      if (path === 'bindnetaddr' && !isComplete) outcomes.set(line, ofRing);
      if (path === 'member.memberaddr' && addresses.includes(value))
        outcomes.set(line, ['kept', 'added to "links" of its node']);
    }
  }
  return outcomes;
}

/** Returns a node's links. They count as kept only if the file states an IP address for it on every ring. */
function linksOf(
  member: CorosyncMember,
  rings: readonly CorosyncRing[],
  resolve: (name: string) => string | undefined,
): { links: string[]; outcome: Outcome } {
  const addresses = usableAddresses(member);
  const links = addresses.map((address) => (isAddress(address) ? address : (resolve(address) ?? address)));
  const unknown = links.filter((each) => !isAddress(each));
  const resolved = addresses.filter((each) => !links.includes(each));
  const missing = rings.slice(links.length).map(({ number, network }, at) => {
    const known = member.addresses[links.length + at] ?? network;
    return known === undefined ? `ring ${number}` : `ring ${number} (${known})`;
  });
  const remedy =
    links.length === 0
      ? 'pass --address IP for each ring to cluster init or cluster join on that node'
      : 'add the address of this node to "links"';
  const summary = `${links.length === 1 ? 'link' : 'links'} ${links.join(', ')}`;
  const isInferred = member.inference !== undefined && links.length > 0;
  const problems = [
    missing.length > 0 && `no link was imported for ${missing.join(', ')}: ${remedy}`,
    unknown.length > 0 && `cannot resolve ${unknown.join(', ')}: enter the IP address in "links"`,
    resolved.length > 0 && `${resolved.join(', ')} will not be resolved again: check ${summary}`,
    isInferred && `${member.inference}: check ${summary}`,
  ].filter((each) => typeof each === 'string');
  return { links, outcome: problems.length > 0 ? ['changed', problems.join('; ')] : ['kept', summary] };
}

/** Roughly distinguishes an IP address from a host name. The daemon validates it fully. */
function isAddress(text: string): boolean {
  return /^[\d.]+$/.test(text) || text.includes(':');
}
