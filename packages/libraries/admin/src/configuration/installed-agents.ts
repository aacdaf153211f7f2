import type { ControlClient } from '@holdfast/client';
import { type AdvisedAction, type AgentMetadata, knownAgents } from '@holdfast/formats';
import { HoldfastError } from '@holdfast/model';

export type AgentSource = Pick<ControlClient, 'describeAgents'>;

/** A name that no agent has. Querying it makes the daemon list the agents that are installed. */
const NONEXISTENT_AGENT = 'ocf:holdfast:-';

/** Returns the names of the agents that have metadata on the daemon's node. @throws HoldfastError */
export async function installedAgents(client: AgentSource): Promise<readonly string[]> {
  const { installed = [] } = await client.describeAgents([NONEXISTENT_AGENT]);
  return [...installed].sort();
}

/**
 * Returns the metadata of an agent from any node that has it. As in a crmsh statement, `ocf:` and `heartbeat:` may be
 * omitted.
 * @throws HoldfastError NO_SUCH_OBJECT, AGENT_UNREADABLE
 */
export async function describeAgent(client: AgentSource, name: string): Promise<AgentMetadata> {
  const names = fullNames(name);
  const { descriptions = [], unreadable = [] } = await client.describeAgents(names);
  const known = knownAgents(descriptions);
  for (const each of names) {
    const found = known.get(each);
    if (found) return found.metadata;
  }
  const [broken] = unreadable;
  if (broken) {
    const { agent, node, problem } = broken;
    throw new HoldfastError('AGENT_UNREADABLE', { agent, node, problem });
  }
  throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'metadata for agent', id: name });
}

/** Fetches the timeouts and intervals that an agent recommends. @throws HoldfastError as `describeAgent` */
export async function advisedActions(client: AgentSource, name: string): Promise<AdvisedAction[]> {
  return adviceOf(await describeAgent(client, name));
}

/** Extracts the recommended timeouts and intervals from an agent's metadata. */
export function adviceOf({ actions }: AgentMetadata): AdvisedAction[] {
  return actions.map((each) => ({
    name: each.name,
    ...(each.timeoutMs === undefined ? {} : { timeout: seconds(each.timeoutMs) }),
    ...(each.intervalMs === undefined ? {} : { interval: seconds(each.intervalMs) }),
    ...(each.role === undefined ? {} : { role: each.role }),
  }));
}

/** Formats a duration in seconds, such as `20s`. */
export function seconds(ms: number): string {
  return `${ms / 1000}s`;
}

function fullNames(name: string): string[] {
  if (name.split(':').length > 2 || /^(stonith|systemd|lsb|service):/.test(name)) return [name];
  if (name.includes(':')) return [`ocf:${name}`, name];
  return [`ocf:heartbeat:${name}`, `ocf:pacemaker:${name}`, `ocf:holdfast:${name}`, `stonith:${name}`];
}
