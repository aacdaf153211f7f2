import { readFileSync, type Stats, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { ocfEnvironment } from '@holdfast/formats';
import { isFenceAgent } from '@holdfast/model';
import type { SpawnReport } from '../spawner/spawn-protocol.ts';
import type { SpawnerClient } from '../spawner/spawner-client.ts';
import { type AgentLocator, isExecutable, visibleEntries } from './agent-locator.ts';

/** The metadata of an installed agent, plus the names found by scanning its script. */
export interface InstalledAgent {
  /** `ocf:PROVIDER:TYPE` or `stonith:TYPE`. */
  readonly agent: string;
  /** The agent's metadata XML; null if it prints none. */
  readonly metadata: string | null;
  /** Parameters and actions that the script uses, whether or not its metadata declares them. */
  readonly reads: readonly string[];
}

export interface AgentDescriptionsOptions {
  readonly spawner: SpawnerClient;
  readonly locator: AgentLocator;
  /** OCF_ROOT. The agents' shell libraries are under `lib/`. */
  readonly ocfRoot: string;
  /** Directories searched for fence agents, in order. */
  readonly fenceDirectories: readonly string[];
}

interface CacheEntry {
  /** Path, size and mtime of the agent file, so that an upgrade invalidates the cache entry. */
  readonly version: string;
  readonly answer: Promise<InstalledAgent>;
}

/** Metadata timeout: about ten times what Debian's slowest agents need. Callers can continue without metadata. */
const TIMEOUT_MS = 5_000;
const MAX_OUTPUT_BYTES = 1024 * 1024;
/** Maximum number of concurrent metadata calls. A configuration may use a hundred agents. */
const PARALLEL = 4;
const MAX_PROGRAM_BYTES = 1024 * 1024;

/** Fetches the metadata of this host's agents and caches it until the agent file changes. */
export class AgentDescriptions {
  readonly #options: AgentDescriptionsOptions;
  readonly #cache = new Map<string, CacheEntry>();
  readonly #waiting: (() => void)[] = [];
  #running = 0;

  constructor(options: AgentDescriptionsOptions) {
    this.#options = options;
  }

  /** Describes the given agents, skipping those that are not installed or whose class has no metadata. */
  async describe(agents: readonly string[]): Promise<InstalledAgent[]> {
    const known = agents.flatMap((agent) => {
      const file = this.#fileOf(agent);
      // A package upgrade can remove the file at any moment.
      const stats = file === undefined ? undefined : statSync(file, { throwIfNoEntry: false });
      return file === undefined || stats === undefined ? [] : [this.#describeCached(agent, file, stats)];
    });
    return Promise.all(known);
  }

  /** Returns the names of all OCF agents and fence agents installed on this host. */
  names(): string[] {
    const { locator, fenceDirectories } = this.#options;
    const fenceAgents = fenceDirectories.flatMap((directory) =>
      visibleEntries(directory).filter((name) => name.startsWith('fence_')),
    );
    return [
      ...locator.listOcf().map((name) => `ocf:${name}`),
      ...[...new Set(fenceAgents)].sort().map((name) => `stonith:${name}`),
    ];
  }

  #fileOf(agent: string): string | undefined {
    const [agentClass, ...names] = agent.split(':');
    const [first = '', second = ''] = names;
    if (agentClass === 'ocf' && names.length === 2) return this.#options.locator.ocf(first, second);
    if (agentClass !== 'stonith' || names.length !== 1 || !/^[\w.-]+$/.test(first)) return undefined;
    return this.#options.fenceDirectories.map((directory) => join(directory, first)).find(isExecutable);
  }

  #describeCached(agent: string, file: string, { mtimeMs, size }: Stats): Promise<InstalledAgent> {
    const version = `${file} ${size} ${mtimeMs}`;
    const cached = this.#cache.get(agent);
    if (cached?.version === version) return cached.answer;
    const answer = this.#load(agent, file);
    this.#cache.set(agent, { version, answer });
    // Do not cache a failure, which may have been a timeout.
    void answer.then(({ metadata }) => metadata === null && this.#cache.delete(agent));
    return answer;
  }

  async #load(agent: string, file: string): Promise<InstalledAgent> {
    if (this.#running >= PARALLEL) await new Promise<void>((resolve) => this.#waiting.push(resolve));
    this.#running++;
    try {
      const metadata = await (isFenceAgent(agent)
        ? this.#fenceMetadata(file)
        : this.#ocfMetadata(agent, file));
      const reads = isFenceAgent(agent) ? [] : scanUsedNames(file, this.#options.ocfRoot);
      return { agent, metadata, reads };
    } finally {
      this.#running--;
      this.#waiting.shift()?.();
    }
  }

  #ocfMetadata(agent: string, file: string): Promise<string | null> {
    const [, provider = '', type = ''] = agent.split(':');
    const run = {
      runId: 0,
      class: 'ocf',
      provider,
      type,
      resource: type,
      operation: 'meta-data',
      intervalMs: 0,
      timeoutMs: TIMEOUT_MS,
      attributes: {},
    };
    return this.#run({ file, args: ['meta-data'], env: ocfEnvironment(run), input: '' });
  }

  async #fenceMetadata(file: string): Promise<string | null> {
    const byArgument = await this.#run({ file, args: ['-o', 'metadata'], env: {}, input: '' });
    return byArgument ?? this.#run({ file, args: [], env: {}, input: 'action=metadata\n' });
  }

  #run(program: {
    readonly file: string;
    readonly args: readonly string[];
    readonly env: Readonly<Record<string, string>>;
    readonly input: string;
  }): Promise<string | null> {
    const limits = {
      timeoutMs: TIMEOUT_MS,
      graceMs: 500,
      killWaitMs: 1000,
      maxOutputBytes: MAX_OUTPUT_BYTES,
    };
    return new Promise((resolve) => {
      this.#options.spawner.run({ ...program, ...limits }, (report) => resolve(metadataFrom(report)));
    });
  }
}

function metadataFrom({ code, stdout }: SpawnReport): string | null {
  return code === 0 && stdout.includes('<resource-agent') ? stdout : null;
}

const PARAMETER_READ = /OCF_RESKEY_([A-Za-z0-9_]+)/g;
/** Matches the pattern of a shell `case` branch, such as `promote|demote)`. */
const BRANCH = /^[\s(]*([\w-]+(?:\s*\|\s*[\w-]+)*)\s*\)/gm;
const OPTIONAL_ACTIONS = new Set([
  'promote',
  'demote',
  'notify',
  'migrate_to',
  'migrate_from',
  'reload',
  'reload-agent',
]);
const LIBRARY_READ = /^\s*\.\s+\S*\/([\w.-]+)\s*$/gm;

/** Scans a shell agent and its libraries for parameter and action names, as metadata often omits some. */
function scanUsedNames(file: string, ocfRoot: string): string[] {
  const found = new Set<string>();
  const texts = [readProgram(file)];
  for (const [, library = ''] of texts[0]?.matchAll(LIBRARY_READ) ?? [])
    if (library !== basename(file)) texts.push(readProgram(join(ocfRoot, 'lib', 'heartbeat', library)));
  for (const text of texts) {
    for (const [, name = ''] of text.matchAll(PARAMETER_READ))
      if (!name.startsWith('CRM_meta') && !name.endsWith('_default')) found.add(name);
    for (const [, names = ''] of text.matchAll(BRANCH))
      for (const name of names.split(/[\s|]+/)) if (OPTIONAL_ACTIONS.has(name)) found.add(name);
  }
  return [...found].sort();
}

function readProgram(file: string): string {
  try {
    return statSync(file).size > MAX_PROGRAM_BYTES ? '' : readFileSync(file, 'latin1');
  } catch {
    return '';
  }
}
