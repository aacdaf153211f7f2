import { spawn } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import type { AgentsReport, ControlClient } from '@holdfast/client';
import { isFenceAgent } from '@holdfast/model';

const METADATA_TIMEOUT_MS = 10_000;
/** Where the packages install Holdfast's own resource agents and fence agents. */
const OWN_AGENTS = '/usr/lib/holdfast/agents';
const OWN_FENCE_AGENTS = '/usr/lib/holdfast/fence';

/** Makes a client that works on a file take agent metadata from the local host, as pcs does. */
export function useLocalAgents(client: ControlClient, file: string | undefined): ControlClient {
  if (file !== undefined) client.describeAgents = describeLocalAgents;
  return client;
}

/**
 * Describes the agents installed on this host, for commands that work on a file. An agent is not reported missing if
 * the host lacks its whole provider, or has no fence agents at all, because the file may belong to another cluster.
 */
export async function describeLocalAgents(names: readonly string[]): Promise<AgentsReport> {
  const installed = installedHere();
  const known = names.filter((each) => installed.includes(each));
  const isMissing = (name: string): boolean => {
    // Only `fence_*` agents match, so cluster-glue plugins such as `external/ssh` are never reported missing.
    const prefix = /^(?:ocf:[^:]+:|stonith:fence_)/.exec(name)?.[0];
    return prefix !== undefined && installed.some((each) => each.startsWith(prefix));
  };
  return {
    node: hostname(),
    missing: names.filter((each) => !known.includes(each) && isMissing(each)),
    descriptions: await Promise.all(
      known.map(async (agent) => ({
        agent,
        metadata: await metadataOf(agent),
        reads: usedParameters(agent),
      })),
    ),
    installed,
  };
}

function installedHere(): string[] {
  const ocf = ocfDirectories().flatMap((root) =>
    namesIn(root).flatMap((provider) =>
      namesIn(join(root, provider)).map((type) => `ocf:${provider}:${type}`),
    ),
  );
  const fence = programDirectories()
    .flatMap(namesIn)
    .filter((each) => each.startsWith('fence_'));
  return [...new Set([...ocf, ...fence.map((each) => `stonith:${each}`)])].sort();
}

/** Returns the directories to search for fence agents. `/usr/sbin` may be missing from a user's PATH. */
function programDirectories(): string[] {
  return [...new Set([...(process.env.PATH ?? '').split(':'), OWN_FENCE_AGENTS, '/usr/sbin'])];
}

function ocfDirectories(): [string, ...string[]] {
  return [join(process.env.OCF_ROOT ?? '/usr/lib/ocf', 'resource.d'), OWN_AGENTS];
}

/** Lists a directory without its hidden files. Returns an empty list if it cannot be read. */
function namesIn(directory: string): string[] {
  try {
    return readdirSync(directory).filter((each) => !each.startsWith('.'));
  } catch {
    return [];
  }
}

/** Returns the local path of an agent, which need not exist. */
export function programOf(agent: string): string {
  const [agentClass = '', provider = '', type = ''] = agent.split(':');
  if (agentClass !== 'stonith') {
    const roots = ocfDirectories();
    return join(
      roots.find((each) => namesIn(join(each, provider)).includes(type)) ?? roots[0],
      provider,
      type,
    );
  }
  const directory = programDirectories().find((each) => namesIn(each).includes(provider));
  return join(directory ?? '', provider);
}

/** Runs an agent's metadata action. Resolves with null if it prints nothing before the timeout. */
function metadataOf(agent: string): Promise<string | null> {
  const action = isFenceAgent(agent) ? ['-o', 'metadata'] : ['meta-data'];
  const env = { ...process.env, OCF_ROOT: process.env.OCF_ROOT ?? '/usr/lib/ocf' };
  return new Promise((resolve) => {
    const child = spawn(programOf(agent), action, {
      env,
      stdio: ['ignore', 'pipe', 'ignore'],
      timeout: METADATA_TIMEOUT_MS,
    });
    let text = '';
    child.stdout.setEncoding('utf8').on('data', (part: string) => {
      text += part;
    });
    child.once('error', () => resolve(null));
    // Close the pipe after a kill, because a child of the agent could keep it open forever.
    child.once('exit', (_, signal) => signal && child.stdout.destroy());
    child.once('close', () => resolve(text === '' ? null : text));
  });
}

/** Returns the `OCF_RESKEY_*` parameters that the agent's code uses, even if its metadata omits them. */
function usedParameters(agent: string): string[] {
  const text = readFileSync(programOf(agent), 'latin1');
  return [...new Set(Array.from(text.matchAll(/OCF_RESKEY_(\w+)/g), ([, name = '']) => name))];
}
