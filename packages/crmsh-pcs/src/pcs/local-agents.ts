import { spawn } from 'node:child_process';
import { readdirSync, readFileSync } from 'node:fs';
import { hostname } from 'node:os';
import { join } from 'node:path';
import type { AgentsReport, ControlClient } from '@holdfast/client';

/** Time that an agent has to describe itself. */
const PATIENCE_MS = 10_000;

/** A file has no members to be asked about agents: this machine tells of its own, as with pcs. */
export function tellLocalAgents(client: ControlClient, file: string | undefined): ControlClient {
  if (file !== undefined) client.describeAgents = describeLocalAgents;
  return client;
}

/**
 * Descriptions of the agents of this machine by themselves, for lines that work on a file. Agents of a provider that
 * this machine does not know at all, or fence agents where it has none, are not told to be missing: the file may be
 * another cluster's.
 */
export async function describeLocalAgents(names: readonly string[]): Promise<AgentsReport> {
  const installed = installedHere();
  const known = names.filter((each) => installed.includes(each));
  const isMissing = (name: string): boolean => {
    // Plugins of cluster-glue, such as `external/ssh`, are not looked for.
    const kin = /^(?:ocf:[^:]+:|stonith:fence_)/.exec(name)?.[0];
    return kin !== undefined && installed.some((each) => each.startsWith(kin));
  };
  return {
    node: hostname(),
    missing: names.filter((each) => !known.includes(each) && isMissing(each)),
    descriptions: await Promise.all(
      known.map(async (agent) => ({ agent, metadata: await metadataOf(agent), reads: readsOf(agent) })),
    ),
    installed,
  };
}

function installedHere(): string[] {
  const root = ocfFolder();
  const ofProvider = (provider: string): string[] =>
    namesIn(join(root, provider)).map((type) => `ocf:${provider}:${type}`);
  const fence = programFolders()
    .flatMap(namesIn)
    .filter((each) => each.startsWith('fence_'));
  return [...namesIn(root).flatMap(ofProvider), ...new Set(fence.map((each) => `stonith:${each}`))].sort();
}

/** Fence agents lie among the programs of a machine, where a plain user may have no path to. */
function programFolders(): string[] {
  return [...new Set([...(process.env.PATH ?? '').split(':'), '/usr/sbin'])];
}

function ocfFolder(): string {
  return join(process.env.OCF_ROOT ?? '/usr/lib/ocf', 'resource.d');
}

/** Nothing where there is no such folder. */
function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder).filter((each) => !each.startsWith('.'));
  } catch {
    return [];
  }
}

/** File of an agent on this machine, whether it is there or not. */
export function programOf(agent: string): string {
  const [agentClass = '', provider = '', type = ''] = agent.split(':');
  if (agentClass !== 'stonith') return join(ocfFolder(), provider, type);
  const folder = programFolders().find((each) => namesIn(each).includes(provider));
  return join(folder ?? '', provider);
}

/** Null where it says nothing in time. */
function metadataOf(agent: string): Promise<string | null> {
  const action = agent.startsWith('stonith:') ? ['-o', 'metadata'] : ['meta-data'];
  const env = { ...process.env, OCF_ROOT: process.env.OCF_ROOT ?? '/usr/lib/ocf' };
  return new Promise((resolve) => {
    const child = spawn(programOf(agent), action, {
      env,
      stdio: ['ignore', 'pipe', 'ignore'],
      timeout: PATIENCE_MS,
    });
    let text = '';
    child.stdout.setEncoding('utf8').on('data', (part: string) => {
      text += part;
    });
    child.once('error', () => resolve(null));
    // What it started may hold its output for ever.
    child.once('exit', (_, signal) => signal && child.stdout.destroy());
    child.once('close', () => resolve(text === '' ? null : text));
  });
}

/** Parameters that the program reads without describing them. */
function readsOf(agent: string): string[] {
  const text = readFileSync(programOf(agent), 'latin1');
  return [...new Set(Array.from(text.matchAll(/OCF_RESKEY_(\w+)/g), ([, name = '']) => name))];
}
