import type { ControlClient } from '@holdfast/client';
import { ConfigurationDraft, isXml, parseCib, readConfiguration, readStatements } from '@holdfast/formats';
import {
  type ClusterInformation,
  type Configuration,
  changeToJson,
  diffConfigurations,
  HoldfastError,
  type NodeState,
  withRecordsOf,
  withRecordsRenamed,
} from '@holdfast/model';
import { requireReports } from '../configuration/change-preview.ts';
import { fetchConfiguration } from '../configuration/edit-configuration.ts';
import { readInput } from '../configuration/read-input.ts';
import { resolveHostNames } from '../configuration/resolve-host-names.ts';
import type { DisplayReader } from '../reading/display-reader.ts';
import type { SimulationRequest } from './simulation-request.ts';
import { withLocalTime } from './with-local-time.ts';

const DOWN = { inCcm: 'false', crmd: 'offline', join: 'down', expected: 'down' } as const;

/** Completes a node's own copy, which lacks the state of the others: they are assumed down, and the node quorate. */
function assumedAlone(own: ClusterInformation, self: string): ClusterInformation {
  const nodes = own.status.nodes.map(
    (node): NodeState => (node.name === self ? node : { ...node, ...DOWN, transientAttributes: [] }),
  );
  const header = {
    ...own.header,
    'have-quorum': '1',
    'dc-uuid': nodes.find(({ name }) => name === self)?.id ?? self,
  };
  return { ...own, header, status: { ...own.status, nodes } };
}

/** The cluster state to simulate. */
export interface SimulationInput {
  readonly information: ClusterInformation;
  /** The live cluster state before statements were merged into it; absent if none were merged. */
  readonly now?: ClusterInformation;
  /** What was assumed in place of the current state, which is unknown without a leader. */
  readonly assumption?: string;
}

/**
 * Reads the input of a simulation: a CIB, crmsh statements alone (no node is online until injected), statements merged
 * into the live cluster, or the live cluster itself.
 * @param reader allows the node's own copy, for a caller that shows the `assumption` @throws HoldfastError
 */
export async function readSimulationInput(
  input: SimulationRequest['input'],
  client: () => ControlClient | Promise<ControlClient>,
  reader?: () => DisplayReader,
): Promise<SimulationInput> {
  const { information, now, ...rest } = await read(input, client, reader);
  return { ...rest, information: withLocalTime(information), ...(now ? { now: withLocalTime(now) } : {}) };
}

async function read(
  input: SimulationRequest['input'],
  client: () => ControlClient | Promise<ControlClient>,
  reader: (() => DisplayReader) | undefined,
): Promise<SimulationInput> {
  if (input.kind === 'live')
    return (await readAssumed(reader?.())) ?? { information: await readLive(await client()) };
  if (input.kind === 'kept') return { information: await (await client()).historyInput(input.transition) };
  if (input.kind === 'change') {
    const { before, after } = input;
    const apply: Update = (live) => (before ? withRecordsRenamed(before, after) : withRecordsOf(live, after));
    return (await readAssumed(reader?.(), apply)) ?? readMerged(await client(), apply, before);
  }
  const { path, merge } = input;
  const text = await readInput(path);
  const update = (before: Configuration): Configuration => {
    const draft = new ConfigurationDraft(before);
    draft.update(readStatements(text, { source: path }));
    return draft.configuration();
  };
  const merged = async () => (await readAssumed(reader?.(), update)) ?? readMerged(await client(), update);
  if (merge === 'always') return merged();
  if (isXml(text)) return { information: parseCib(text, { source: path }) };
  const configuration = readConfiguration(text, { source: path });
  const alone = { header: { 'have-quorum': '1' }, configuration, status: { nodes: [], tickets: [] } };
  if (merge === undefined) return { information: alone };
  try {
    return await merged();
  } catch (error) {
    if (error instanceof HoldfastError && UNREACHABLE.has(error.code)) return { information: alone };
    throw error;
  }
}

const UNREACHABLE: ReadonlySet<string> = new Set(['NOT_CONNECTED', 'NOT_A_MEMBER', 'NO_LEADER', 'TIMEOUT']);

type Update = (before: Configuration) => Configuration;

/** Returns an input that is based on the node's own copy, or undefined if there is a leader. */
async function readAssumed(
  reader?: DisplayReader,
  update: Update = (same) => same,
): Promise<SimulationInput | undefined> {
  const own = await reader?.state();
  const self = reader?.staleness?.node;
  if (!own || self === undefined) return undefined;
  return {
    information: assumedAlone({ ...own, configuration: update(own.configuration) }, self),
    assumption: `${self} has quorum, all other nodes are powered off, and probes find nothing running`,
  };
}

/** Reads the live state. Drops `execution-date`, which is shown to the user only for recorded inputs. */
async function readLive(client: ControlClient): Promise<ClusterInformation> {
  const information = (await requireReports(client))?.now ?? (await readLastTransition(client));
  const { 'execution-date': _, ...header } = information.header;
  return { ...information, header };
}

/** Reads the input of the last transition, for a change or a user that gets no preview. */
async function readLastTransition(client: ControlClient): Promise<ClusterInformation> {
  const answer = (await client.transition()) as { readonly input?: ClusterInformation } | null;
  if (!answer?.input) throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'transition', id: 'input' });
  const { configuration } = await fetchConfiguration(client);
  // Keep the transition's node list, which also has the cluster members that are not configured as nodes.
  return { ...answer.input, configuration: { ...configuration, nodes: answer.input.configuration.nodes } };
}

/** Returns the cluster state as it would be after an update of `base`, by default the current configuration. */
async function readMerged(
  client: ControlClient,
  update: Update,
  base?: Configuration,
): Promise<SimulationInput> {
  const configuration = base ?? (await fetchConfiguration(client)).configuration;
  const { configuration: after } = await resolveHostNames(client, configuration, update(configuration));
  const preview = await requireReports(client, changeToJson(diffConfigurations(configuration, after)));
  if (preview) return { information: preview.after, now: preview.now };
  const now = await readLastTransition(client);
  return { information: { ...now, configuration: { ...after, nodes: now.configuration.nodes } }, now };
}
