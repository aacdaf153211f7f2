import type { ControlClient } from '@holdfast/client';
import { type AdvisedAction, type AgentMetadata, knownAgents } from '@holdfast/formats';
import { HoldfastError } from '@holdfast/model';

/** Anybody who has descriptions of agents. */
export type AgentSource = Pick<ControlClient, 'describeAgents'>;

/** A name that no agent has: a daemon that misses one tells those it has. */
const NOBODY = 'ocf:holdfast:-';

/** Names of the agents with metadata on the machine of the daemon. @throws HoldfastError what the daemon answers */
export async function installedAgents(client: AgentSource): Promise<readonly string[]> {
  const { installed = [] } = await client.describeAgents([NOBODY]);
  return [...installed].sort();
}

/**
 * The description of an agent, from any member that has it. `ocf:` and `heartbeat:` may be left out, as in a statement.
 * @throws HoldfastError NO_SUCH_OBJECT
 */
export async function describeAgent(client: AgentSource, name: string): Promise<AgentMetadata> {
  const names = fullNames(name);
  const { descriptions = [] } = await client.describeAgents(names);
  const known = knownAgents(descriptions);
  for (const each of names) {
    const found = known.get(each);
    if (found) return found.metadata;
  }
  throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'description of the agent', id: name });
}

/** Times that an agent advises for its actions. @throws HoldfastError as `describeAgent` */
export async function advisedActions(client: AgentSource, name: string): Promise<AdvisedAction[]> {
  return adviceOf(await describeAgent(client, name));
}

/** Times that an agent's description advises for its actions. */
export function adviceOf({ actions }: AgentMetadata): AdvisedAction[] {
  return actions.map((each) => ({
    name: each.name,
    ...(each.timeoutMs === undefined ? {} : { timeout: seconds(each.timeoutMs) }),
    ...(each.intervalMs === undefined ? {} : { interval: seconds(each.intervalMs) }),
    ...(each.role === undefined ? {} : { role: each.role }),
  }));
}

/** A duration as people write it. */
export function seconds(ms: number): string {
  return `${ms / 1000}s`;
}

function fullNames(name: string): string[] {
  if (name.split(':').length > 2 || /^(stonith|systemd|lsb|service):/.test(name)) return [name];
  if (name.includes(':')) return [`ocf:${name}`, name];
  return [`ocf:heartbeat:${name}`, `ocf:pacemaker:${name}`, `ocf:holdfast:${name}`, `stonith:${name}`];
}
