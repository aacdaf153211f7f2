import { adviceOf, describeAgent, installedAgents } from '@holdfast/admin';
import type { ControlClient } from '@holdfast/client';
import { type AdvisedAction, type AgentMetadata, needsUnfencing, uniqueGroupsOf } from '@holdfast/formats';
import { HoldfastError } from '@holdfast/model';
import { type ResolvedAgent, usageError } from './pcs-arguments.ts';

const HEARTBEAT = 'ocf:heartbeat:';
const NO_AGENT: ResolvedAgent = { name: '', advice: [], unfences: false, unique: [] };
/** The default operations that Pacemaker reports for systemd units, which have no metadata. */
const SYSTEMD_OPERATIONS: readonly AdvisedAction[] = [
  { name: 'monitor', interval: '60s', timeout: '100s' },
  { name: 'start', interval: '0s', timeout: '100s' },
  { name: 'stop', interval: '0s', timeout: '100s' },
];
const WITHOUT_PROVIDER = /^(stonith|systemd|service|lsb|nagios|upstart):./;

/**
 * Resolves an agent name and fetches its metadata. A name without class and provider is looked up among the installed
 * agents.
 * @throws HoldfastError USAGE if the name is unknown or ambiguous, or the cluster's error
 */
export async function resolveAgent(
  client: ControlClient,
  written: string | undefined,
): Promise<ResolvedAgent> {
  if (written === undefined) return NO_AGENT;
  const name = isQualified(written) ? written : await qualifiedName(client, written);
  if (/^(systemd|service|lsb):/.test(name)) {
    const advice = name.startsWith('systemd:') ? SYSTEMD_OPERATIONS : [];
    return { name, advice, unfences: false, unique: undefined };
  }
  const metadata = await descriptionOf(client, name);
  if (metadata === undefined) return { ...NO_AGENT, name };
  const unique = uniqueGroupsOf(metadata);
  return { name, advice: adviceOf(metadata), unfences: needsUnfencing(metadata), unique };
}

function isQualified(name: string): boolean {
  return WITHOUT_PROVIDER.test(name) || /^ocf:[^:]+:[^:]/.test(name);
}

async function qualifiedName(client: ControlClient, written: string): Promise<string> {
  const installed = written.includes(':') ? [] : await installedAgents(client);
  const type = written.toLowerCase();
  if (!written.includes(':') && installed.length === 0) return HEARTBEAT + written;
  const found = installed.filter((each) => each.split(':')[2]?.toLowerCase() === type);
  const [only, ...others] = found;
  if (only === undefined) throw usageError(`unknown agent ${written}: specify it as CLASS:PROVIDER:TYPE`);
  // If several providers have the agent, `ocf:heartbeat` wins, as in the other commands.
  const usual = found.find((each) => each.startsWith(HEARTBEAT));
  if (usual === undefined && others.length > 0)
    throw usageError(`agent name ${written} is ambiguous: it matches ${found.join(', ')}`);
  return usual ?? only;
}

/** Returns an agent's metadata, or undefined if the agent is missing or broken, which the commit reports. */
async function descriptionOf(client: ControlClient, name: string): Promise<AgentMetadata | undefined> {
  try {
    return await describeAgent(client, name);
  } catch (error) {
    if (error instanceof HoldfastError && ['NO_SUCH_OBJECT', 'AGENT_UNREADABLE'].includes(error.code))
      return undefined;
    throw error;
  }
}
