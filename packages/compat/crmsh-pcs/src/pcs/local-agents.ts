import { spawn } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import type { AgentsReport, ControlClient } from '@holdfast/client';
import { type MetadataFailure, metadataFailure } from '@holdfast/formats';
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
  const node = hostname();
  const read = await Promise.all(known.map(async (agent) => ({ agent, ...(await readAgent(agent)) })));
  return {
    node,
    missing: names.filter((each) => !known.includes(each) && isMissing(each)),
    descriptions: read.map(({ agent, metadata, reads }) => ({ agent, metadata, reads })),
    unreadable: read.flatMap(({ agent, failure }) => (failure ? { agent, node, ...failure } : [])),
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

interface LocalAgent {
  /** Null if the agent prints nothing before the timeout. */
  readonly metadata: string | null;
  /** The `OCF_RESKEY_*` parameters that the agent's code uses, even if its metadata omits them. */
  readonly reads: readonly string[];
  readonly failure: MetadataFailure | undefined;
}

/** Runs an agent's metadata action, and scans its code. */
function readAgent(agent: string): Promise<LocalAgent> {
  const action = isFenceAgent(agent) ? ['-o', 'metadata'] : ['meta-data'];
  const env = { ...process.env, OCF_ROOT: process.env.OCF_ROOT ?? '/usr/lib/ocf' };
  const file = programOf(agent);
  const program = readFileSync(file, 'latin1');
  const reads = [...new Set(Array.from(program.matchAll(/OCF_RESKEY_(\w+)/g), ([, name = '']) => name))];
  return new Promise((resolve) => {
    const child = spawn(file, action, {
      env,
      stdio: ['ignore', 'pipe', 'pipe'],
      timeout: METADATA_TIMEOUT_MS,
    });
    const output = { stdout: '', stderr: '' };
    for (const name of ['stdout', 'stderr'] as const)
      child[name].setEncoding('utf8').on('data', (part: string) => {
        output[name] += part;
      });
    const finish = (end: {
      error?: string | undefined;
      code?: number | undefined;
      signal?: string | undefined;
    }) => {
      const timedOutAfterMs = child.killed ? METADATA_TIMEOUT_MS : undefined;
      const failure = metadataFailure(
        { file, program, ...end, timedOutAfterMs, stderr: output.stderr },
        output.stdout,
      );
      resolve({ metadata: output.stdout || null, reads, failure });
    };
    child.once('error', ({ code }: NodeJS.ErrnoException) => finish({ error: code }));
    // Close the pipes after a kill, because a child of the agent could keep them open forever.
    child.once('exit', (_, signal) => {
      if (signal) for (const pipe of [child.stdout, child.stderr]) pipe.destroy();
    });
    child.once('close', (code, signal) => finish({ code: code ?? undefined, signal: signal ?? undefined }));
  });
}
