import { isIP } from 'node:net';
import { type AgentContext, AgentError, NotConfiguredError, parameter } from '@holdfast/agent-sdk';
import { type IpFailure, runIpBatch } from './ip-batch.ts';

/** A route or a routing rule, in the syntax of `ip`. */
export interface RoutingEntry {
  readonly object: 'route' | 'rule';
  readonly text: string;
}

/** An unassigned routing protocol number. It keeps a stop from deleting an equal route or rule of the host. */
const PROTOCOL = '199';
/** The messages of `ip` for an entry that does not exist, or whose interface, table or next hop does not. */
const GONE = /answers: No such|Cannot find device|does not exist/;
/** The messages of `ip` for an entry that it or the kernel could never have accepted. */
const INVALID = /^(Error: |Usage: |Command line is not complete|RTNETLINK answers: Invalid argument)/m;

/** Returns the definitions of the parameters `routes` and `rules`. */
export function routingParameters({ reloadable }: { readonly reloadable: boolean }) {
  return {
    routes: parameter.string({
      text: 'Routes',
      longText: 'Semicolon-separated routes, each in the syntax of ip route add.',
      default: '',
      reloadable,
    }),
    rules: parameter.string({
      text: 'Routing rules',
      longText: 'Semicolon-separated rules, each in the syntax of ip rule add and with a preference.',
      default: '',
      reloadable,
    }),
  };
}

export function parseRouting(parameters: {
  readonly routes: string;
  readonly rules: string;
}): RoutingEntry[] {
  return (['route', 'rule'] as const).flatMap((object) =>
    parameters[`${object}s`]
      .split(';')
      .map((text) => ({ object, text: text.trim().replace(/\s+/g, ' ') }))
      .filter(({ text }) => text !== ''),
  );
}

/** Refuses a rule without a preference, which the kernel would add again at each monitor. @throws NotConfiguredError */
export function validateRouting(entries: readonly RoutingEntry[]): void {
  const loose = entries.find(
    ({ object, text }) => object === 'rule' && !/(^| )(pref|priority|order)/.test(text),
  );
  if (loose) throw new NotConfiguredError(`parameter rules: "${loose.text}" has no preference`);
}

/**
 * Adds each entry that does not exist. A route goes before others to the same destination, as in keepalived.
 * @param onFailure receives the number of leading entries that may remain, because a stop could not delete an invalid
 * one. Without it, all entries count as valid and may remain.
 * @throws AgentError
 */
export async function addRouting(
  context: AgentContext,
  entries: readonly RoutingEntry[],
  onFailure?: (addedCount: number) => void,
): Promise<void> {
  const verbOf = ({ object }: RoutingEntry) => (object === 'route' ? 'prepend' : 'add');
  const failure = await change(context, entries, verbOf, /File exists/);
  if (failure === undefined) return;
  if (onFailure === undefined) throw routingError('add', entries, failure);
  // A batch goes on after a failure. Invalid entries make these deletions fail, which does no harm.
  for (const entry of entries.slice(failure.index + 1)) await change(context, [entry], () => 'del', GONE);
  // A killed `ip` may have added its entry.
  onFailure(failure.code === 128 ? failure.index + 1 : failure.index);
  throw routingError('add', entries, failure);
}

/** Deletes the entries that exist, the last one first. @throws AgentError */
export async function deleteRouting(context: AgentContext, entries: readonly RoutingEntry[]): Promise<void> {
  const reversed = entries.toReversed();
  const failure = await change(context, reversed, () => 'del', GONE);
  if (failure !== undefined) throw routingError('delete', reversed, failure);
}

/** Deletes entries of which it is unknown whether they were ever added, or are even valid. @throws AgentError */
export async function sweepRouting(context: AgentContext, entries: readonly RoutingEntry[]): Promise<void> {
  for (const entry of entries.toReversed()) {
    const failure = await change(context, [entry], () => 'del', GONE);
    if (failure !== undefined && !INVALID.test(failure.stderr))
      throw routingError('delete', [entry], failure);
  }
}

/**
 * Returns false if the kernel certainly has none of the entries. It lists them in a form of its own, so those of
 * another resource count too. @throws AgentError
 */
export async function mayHaveRouting(
  context: AgentContext,
  entries: readonly RoutingEntry[],
): Promise<boolean> {
  for (const [flag, batches] of Map.groupBy(byFamily(entries), ({ flag }) => flag)) {
    const has = (kind: string) =>
      batches.some((batch) => batch.entries.some(({ object }) => object === kind));
    const list = (words: string) => context.runChecked('ip', [flag, '-Numeric', ...words.split(' ')]);
    if (has('route') && (await list(`route show table all protocol ${PROTOCOL}`)).trim() !== '') return true;
    // `ip` ignores this filter for rules.
    if (has('rule') && new RegExp(` proto ${PROTOCOL}\\b`).test(await list('rule show'))) return true;
  }
  return false;
}

/** Runs the commands in batches of one address family, because `ip` takes the family only for the whole process. */
async function change(
  context: AgentContext,
  entries: readonly RoutingEntry[],
  verbOf: (entry: RoutingEntry) => string,
  isDone: RegExp,
): Promise<IpFailure | undefined> {
  let offset = 0;
  for (const batch of byFamily(entries)) {
    const commands = batch.entries.map((each) => [
      each.object,
      verbOf(each),
      'protocol',
      PROTOCOL,
      ...each.text.split(' '),
    ]);
    const failure = await runIpBatch(context, commands, { flags: [batch.flag], isDone });
    if (failure !== undefined) return { ...failure, index: offset + failure.index };
    offset += commands.length;
  }
  return undefined;
}

/** Splits the entries wherever the family changes, which preserves their order. */
function byFamily(entries: readonly RoutingEntry[]): { flag: string; entries: RoutingEntry[] }[] {
  const batches: { flag: string; entries: RoutingEntry[] }[] = [];
  for (const entry of entries) {
    const flag = entry.text.split(' ').some((word) => isIP(word.replace(/\/\d+$/, '')) === 6) ? '-6' : '-4';
    const last = batches.at(-1);
    if (last?.flag === flag) last.entries.push(entry);
    else batches.push({ flag, entries: [entry] });
  }
  return batches;
}

function routingError(
  verb: string,
  entries: readonly RoutingEntry[],
  { index, stderr }: IpFailure,
): AgentError {
  const { object, text } = entries[index] ?? {};
  return new AgentError(`cannot ${verb} the ${object} "${text}": ${stderr || 'ip failed'}`);
}
