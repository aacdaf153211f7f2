import { ConfigurationDraft, setInBlocks, setNodeAttribute } from '@holdfast/formats';
import {
  type AttributeBlock,
  applyChange,
  changeFromJson,
  changeTicket,
  HoldfastError,
  revisionedConfigurationToJson,
  type TicketChange,
} from '@holdfast/model';
import type { ChangeAnswer, CheckLevel } from '@holdfast/protocol';
import { COST_KINDS } from '@holdfast/replication';
import { type CheckSource, checkChange } from '../check/check-change.ts';
import { withLocalTime } from '../simulation/with-local-time.ts';
import { CibFile } from './cib-file.ts';

/** Descriptions, for error messages, of requests that need a running cluster. */
const CLUSTER_ONLY_REQUESTS: Readonly<Record<string, string>> = {
  agents: 'reading agent metadata',
  watch: 'watching the status',
  cleanup: 'a cleanup',
  fence: 'fencing',
  daemon: 'querying the daemon',
};

/**
 * Serves a control request from a CIB file, so that commands can read and change the file like a cluster. Requests that
 * act on running resources fail with NEEDS_CLUSTER.
 * @param source the client of this file, through which the check of a change reads
 */
export async function answerFromFile(
  path: string,
  route: string,
  body: unknown,
  source: CheckSource,
): Promise<unknown> {
  const file = new CibFile(path);
  const [, name = '', query = ''] = /^\S+ \/v1\/([^?]*)\??(.*)$/.exec(route) ?? [];
  switch (`${route.split(' ')[0]} ${name}`) {
    case 'GET configuration':
      return revisionedConfigurationToJson(file.read().state);
    case 'POST configuration':
      return change(
        source,
        file,
        body as ChangeBody,
        (new URLSearchParams(query).get('check') ?? 'all') as CheckLevel,
      );
    case 'POST preview':
      return preview(file, (body as { readonly change?: unknown }).change);
    case 'GET status': {
      const { reportFile } = await import('./cib-file-status.ts');
      return reportFile(file);
    }
    case 'GET explain': {
      const { explainFile } = await import('./cib-file-status.ts');
      return explainFile(file, new URLSearchParams(query).get('resource') ?? undefined);
    }
    case 'POST attribute':
      return setAttribute(file, body as AttributeBody);
    case 'POST site-ticket':
      return changeTicketIn(file, body as TicketBody);
    case 'POST confirm-fenced':
      return clearNodeState(file, (body as { readonly node: string }).node);
    default:
      throw new HoldfastError('NEEDS_CLUSTER', { problem: CLUSTER_ONLY_REQUESTS[name] ?? `"${name}"`, path });
  }
}

interface ChangeBody {
  readonly change: unknown;
  readonly dryRun?: boolean;
}

async function change(
  source: CheckSource,
  file: CibFile,
  { change, dryRun = false }: ChangeBody,
  level: CheckLevel,
): Promise<ChangeAnswer> {
  const options = { level, accept: COST_KINDS, wantsPlan: dryRun, showsEffects: dryRun };
  const verdict = await checkChange(source, file.read().state.configuration, change, options);
  const { information, state } = file.read();
  const next = applyChange(state, changeFromJson(change));
  if (next instanceof HoldfastError) throw next;
  if (!dryRun) file.write({ ...information, configuration: next.configuration });
  return { revision: next.counter, ...verdict };
}

/** Deletes a node's status entry, so that the node counts as cleanly offline. */
function clearNodeState(file: CibFile, node: string): null {
  const { information } = file.read();
  const { status } = information;
  const nodes = status.nodes.filter((each) => each.name !== node);
  if (nodes.length < status.nodes.length) file.write({ ...information, status: { ...status, nodes } });
  return null;
}

interface TicketBody {
  readonly id: string;
  readonly change: TicketChange | null;
}

function changeTicketIn(file: CibFile, { id, change }: TicketBody): null {
  const { information } = file.read();
  const { status } = information;
  if (!file.holdsState)
    throw new HoldfastError('NEEDS_CLUSTER', { problem: 'changing a ticket', path: file.path });
  const before = status.tickets.find((each) => each.id === id);
  const after = change && changeTicket(before ?? { id }, change, Math.floor(Date.now() / 1000));
  const tickets = status.tickets.flatMap((each) => (each === before ? (after ?? []) : each));
  if (!before && after) tickets.push(after);
  file.write({ ...information, status: { ...status, tickets } });
  return null;
}

interface AttributeBody {
  readonly node: string;
  readonly name: string;
  readonly value: string | null;
  readonly lifetime: 'forever' | 'reboot';
}

/** Sets a node attribute. An attribute with lifetime `reboot` is stored in the status section. */
function setAttribute(file: CibFile, { node, name, value, lifetime }: AttributeBody): null {
  const { information } = file.read();
  if (lifetime === 'forever') {
    const draft = new ConfigurationDraft(information.configuration);
    setNodeAttribute(draft, node, name, value);
    file.write({ ...information, configuration: draft.configuration() });
    return null;
  }
  const { configuration, status } = information;
  const configured = configuration.nodes.find((each) => each.name === node);
  const isKnown = status.nodes.some((each) => each.name === node);
  if (!isKnown && !configured) throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'node', id: node });
  if (!isKnown && value === null) return null;
  if (!file.holdsState)
    throw new HoldfastError('NEEDS_CLUSTER', {
      problem: 'setting a transient node attribute',
      path: file.path,
    });
  const added = isKnown
    ? []
    : [{ id: configured?.id ?? node, name: node, transientAttributes: [], resources: [] }];
  const nodes = [...status.nodes, ...added].map((each) =>
    each.name === node
      ? { ...each, transientAttributes: withIds(setInBlocks(each.transientAttributes, name, value), each.id) }
      : each,
  );
  file.write({ ...information, status: { ...status, nodes } });
  return null;
}

/** Adds the ids that CIB XML requires on every block and pair. */
function withIds(blocks: readonly AttributeBlock[], node: string): AttributeBlock[] {
  return blocks.map((block) => {
    const id = block.id ?? `status-${node}`;
    return { ...block, id, pairs: block.pairs.map((pair) => ({ id: `${id}-${pair.name}`, ...pair })) };
  });
}

function preview(file: CibFile, wanted: unknown): unknown {
  const { information, state } = file.read();
  const now = withLocalTime(information);
  if (wanted === undefined) return { now, after: null };
  const next = applyChange(state, changeFromJson(wanted));
  if (next instanceof HoldfastError) throw next;
  return { now, after: { configuration: next.configuration } };
}
