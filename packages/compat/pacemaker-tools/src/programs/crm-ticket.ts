import { formatCib, formatXml, readXml, type XmlElement } from '@holdfast/formats';
import { isTrue, type TicketState, ticketAttributes } from '@holdfast/model';
import type { PreviewAnswer } from '@holdfast/protocol';
import { configurationDocument, findElement } from '../cib/cib-document.ts';
import { type Cluster, readBarrier, sendRequest } from '../cluster.ts';
import { type CommandCall, CommandFailure, EXIT, succeed, type ToolResult } from '../command-call.ts';
import { type GivenOptions, lastOf, type OptionRule, readOptions } from '../read-options.ts';
import { timeText } from '../time-text.ts';

const RULES: readonly OptionRule[] = [
  { names: ['info', 'l'], value: 'none' },
  { names: ['details', 'L'], value: 'none' },
  { names: ['raw', 'w'], value: 'none' },
  { names: ['query-xml', 'q'], value: 'none' },
  { names: ['constraints', 'c'], value: 'none' },
  { names: ['grant', 'g'], value: 'none' },
  { names: ['revoke', 'r'], value: 'none' },
  { names: ['standby', 's'], value: 'none' },
  { names: ['activate', 'a'], value: 'none' },
  { names: ['get-attr', 'G'], value: 'text' },
  { names: ['set-attr', 'S'], value: 'text' },
  { names: ['delete-attr', 'D'], value: 'text' },
  { names: ['cleanup', 'C'], value: 'none' },
  { names: ['attr-value', 'v'], value: 'text' },
  { names: ['default', 'd'], value: 'text' },
  { names: ['force', 'f'], value: 'none' },
  { names: ['ticket', 't'], value: 'text' },
  { names: ['set-name', 'n'], value: 'text' },
  { names: ['nvpair', 'i'], value: 'text' },
  { names: ['quiet', 'Q'], value: 'none' },
  { names: ['verbose', 'V'], value: 'none' },
];

/** Options that are shorthands for setting a ticket attribute. */
const SETS: Readonly<Record<string, readonly [name: string, value: string]>> = {
  grant: ['granted', 'true'],
  revoke: ['granted', 'false'],
  standby: ['standby', 'true'],
  activate: ['standby', 'false'],
};
/** Attributes whose values are times, in seconds since the epoch. */
const TIMES: readonly string[] = ['last-granted', 'expires'];

/** Implements `crm_ticket`, which manages the tickets that allow this site to run dependent resources. */
export async function crmTicket({ args }: CommandCall, cluster: Cluster): Promise<ToolResult> {
  const wanted = new Map<string, string | null>();
  let name: string | undefined;
  let value: string | undefined;
  const given = readOptions(args, RULES, (option, text) => {
    const set = SETS[option];
    if (set) wanted.set(...set);
    else if (option === 'delete-attr') wanted.set(text, null);
    else if (option === 'set-attr') name = text;
    else if (option === 'attr-value') value = text;
    if (name === undefined || value === undefined) return;
    wanted.set(name, value);
    name = undefined;
    value = undefined;
  });
  const command = lastOf(given, [
    'info',
    'details',
    'raw',
    'query-xml',
    'constraints',
    'get-attr',
    'cleanup',
  ]);
  const id = given.get('ticket');
  switch (command) {
    case 'info':
    case 'details':
    case 'raw':
      return succeed(await list(cluster, id, command));
    case 'query-xml':
      return succeed(`State XML:\n\n${await stateXml(cluster, id)}`);
    case 'constraints':
      return succeed(`Constraints XML:\n\n${constraintsXml(cluster, id)}`);
  }
  if (id === undefined && (command !== undefined || wanted.size > 0))
    throw new CommandFailure(
      command === 'get-attr' ? EXIT.noSuchObject : EXIT.usage,
      'Must supply ticket ID with -t',
    );
  if (id !== undefined && command === 'get-attr') return attribute(given, cluster, id);
  if (id !== undefined && command === 'cleanup') return cleanup(given, cluster, id);
  if (name !== undefined) throw new CommandFailure(EXIT.usage, `Must supply value with -v for -S ${name}`);
  if (id === undefined || wanted.size === 0) throw new CommandFailure(EXIT.usage, 'Must supply a command');
  if (wanted.has('granted') && !given.has('force')) {
    const warning = isTrue(wanted.get('granted') ?? undefined) ? grantWarning(id) : revokeWarning(id);
    throw new CommandFailure(EXIT.notAllowed, 'Ticket modification not allowed', warning);
  }
  // Deleting attributes of an unknown ticket must not create the ticket.
  const isKnown = (await confirmedTickets(cluster)).some((each) => each.id === id);
  if (isKnown || [...wanted.values()].some((each) => each !== null))
    await change(cluster, id, Object.fromEntries(wanted));
  return succeed('');
}

async function change(
  cluster: Cluster,
  id: string,
  attributes: Readonly<Record<string, string | null>> | null,
): Promise<void> {
  await sendRequest(cluster, { kind: 'siteTicket', id, change: attributes, origin: 'agent' });
  await readBarrier(cluster);
}

/** Returns the tickets that have a state, that is, were ever granted or otherwise changed. */
async function ticketsOf(cluster: Cluster): Promise<readonly TicketState[]> {
  const { now } = (await sendRequest(cluster, { kind: 'preview' })) as PreviewAnswer;
  return now.status.tickets;
}

/** Like `ticketsOf`, but never returns the node's own copy, in which a change might seem unnecessary. */
async function confirmedTickets(cluster: Cluster): Promise<readonly TicketState[]> {
  if (cluster.staleState?.()) await readBarrier(cluster);
  return ticketsOf(cluster);
}

/** Lists one ticket or all, including those that appear only in constraints. @throws CommandFailure */
async function list(
  cluster: Cluster,
  id: string | undefined,
  form: 'info' | 'details' | 'raw',
): Promise<string> {
  const tickets = [...(await ticketsOf(cluster))];
  for (const constraint of cluster.configuration().configuration.constraints)
    if (constraint.kind === 'ticket' && !tickets.some((each) => each.id === constraint.ticket))
      tickets.push({ id: constraint.ticket });
  const shown = id === undefined ? tickets : tickets.filter((each) => each.id === id);
  if (id !== undefined && shown.length === 0) throw unknown(id);
  return shown.map((each) => (form === 'raw' ? `${each.id}\n` : lineOf(each, form === 'details'))).join('');
}

function lineOf(ticket: TicketState, isDetailed: boolean): string {
  const { id, granted, standby, lastGranted, extra } = ticket;
  const attributes: Readonly<Record<string, string | undefined>> = isDetailed
    ? { granted, standby, 'last-granted': lastGranted, ...extra }
    : {};
  const texts = Object.entries(attributes).flatMap(([name, value]) =>
    value === undefined ? [] : [`${name}=${TIMES.includes(name) ? `'${timeText(value)}'` : value}`],
  );
  const details =
    texts.length > 0
      ? ` (${texts.join(', ')})`
      : lastGranted !== undefined && !isDetailed
        ? ` last-granted='${timeText(lastGranted)}'`
        : '';
  const state = isTrue(granted) ? 'granted' : 'revoked';
  return `${id}\t${state} ${isTrue(standby) ? '[standby]' : ' '.repeat(9)}${details}\n`;
}

async function stateXml(cluster: Cluster, id: string | undefined): Promise<string> {
  const tickets = await ticketsOf(cluster);
  const configuration = { ...cluster.configuration().configuration, resources: [], constraints: [] };
  const document = readXml(formatCib({ header: {}, configuration, status: { nodes: [], tickets } }));
  const wanted = ({ name, attributes }: XmlElement) =>
    id === undefined ? name === 'tickets' : name === 'ticket_state' && attributes.id === id;
  const found = findElement(document, wanted);
  if (found) return formatXml(found);
  throw new CommandFailure(EXIT.noSuchObject, 'Could not query ticket XML: No such device or address');
}

function constraintsXml(cluster: Cluster, id: string | undefined): string {
  const section = findElement(configurationDocument(cluster), ({ name }) => name === 'constraints');
  const found = (section?.children ?? []).filter(
    ({ name, attributes }) => name === 'rsc_ticket' && (id === undefined || attributes.ticket === id),
  );
  const [only, ...others] = found;
  if (only)
    return formatXml(others.length === 0 ? only : { name: 'xpath-query', attributes: {}, children: found });
  const problem = 'Could not show ticket constraints: No such device or address';
  throw new CommandFailure(EXIT.noSuchObject, problem);
}

async function attribute(given: GivenOptions, cluster: Cluster, id: string): Promise<ToolResult> {
  const ticket = (await ticketsOf(cluster)).find((each) => each.id === id);
  const name = given.get('get-attr') ?? '';
  const value = new Map(Object.entries(ticket ? ticketAttributes(ticket) : {})).get(name);
  const shown = value ?? given.get('default');
  return shown === undefined ? { code: EXIT.noSuchObject, stdout: '', stderr: '' } : succeed(`${shown}\n`);
}

async function cleanup(given: GivenOptions, cluster: Cluster, id: string): Promise<ToolResult> {
  const ticket = (await confirmedTickets(cluster)).find((each) => each.id === id);
  const { constraints } = cluster.configuration().configuration;
  if (!ticket && !constraints.some((each) => each.kind === 'ticket' && each.ticket === id)) throw unknown(id);
  if (!ticket) return succeed('');
  if (isTrue(ticket.granted) && !given.has('force'))
    return { code: EXIT.notAllowed, stdout: revokeWarning(id), stderr: '' };
  await change(cluster, id, null);
  return succeed(`Cleaned up ${id}\n`);
}

function unknown(id: string): CommandFailure {
  return new CommandFailure(EXIT.noSuchObject, `No such ticket '${id}'`);
}

function grantWarning(id: string): string {
  return `This command cannot help you verify whether '${id}' has been already granted elsewhere.
If you really want to grant '${id}' to this site now, and you know what you are doing,
please specify --force.
`;
}

function revokeWarning(id: string): string {
  return `Revoking '${id}' can trigger the specified 'loss-policy'(s) relating to '${id}'.

You can check that with:
crm_ticket --ticket ${id} --constraints

Otherwise before revoking '${id}', you may want to make '${id}' standby with:
crm_ticket --ticket ${id} --standby

If you really want to revoke '${id}' from this site now, and you know what you are doing,
please specify --force.
`;
}
