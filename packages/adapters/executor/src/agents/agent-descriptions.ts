import { readFileSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { type MetadataFailure, metadataFailure, ocfEnvironment } from '@holdfast/formats';
import { isFenceAgent } from '@holdfast/model';
import { isExecutable } from '../host/is-executable.ts';
import type { SpawnReport } from '../spawner/spawn-protocol.ts';
import type { SpawnerClient } from '../spawner/spawner-client.ts';
import { type AgentLocator, visibleEntries } from './agent-locator.ts';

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

/** The result of running an agent's metadata action. */
interface Reading {
  readonly description: InstalledAgent;
  readonly failure: MetadataFailure | undefined;
}

interface CacheEntry {
  /** Path, size and mtime of the agent file, so that an upgrade invalidates the cache entry. */
  readonly version: string;
  readonly answer: Promise<Reading>;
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
    const readings = await Promise.all(agents.flatMap((agent) => this.#read(agent) ?? []));
    return readings.map(({ description }) => description);
  }

  /**
   * Returns those of the given agents that have a file on this host but yield no valid metadata, with the cause.
   * @param isFresh whether to run an unchanged agent again, since its interpreter or a library may have changed
   */
  async unreadable(
    agents: readonly string[],
    { isFresh }: { readonly isFresh: boolean },
  ): Promise<(MetadataFailure & { readonly agent: string })[]> {
    const failures = agents.map(async (agent) => {
      const reading = await this.#read(agent, isFresh);
      const failure = reading ? reading.failure : this.#notExecutable(agent);
      return failure ? [{ agent, ...failure }] : [];
    });
    return (await Promise.all(failures)).flat();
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

  /** Returns the paths at which an agent is searched for, in order. */
  #pathsOf(agent: string): string[] {
    const [agentClass, ...names] = agent.split(':');
    const [first = '', second = ''] = names;
    if (agentClass === 'ocf' && names.length === 2) return this.#options.locator.ocfPaths(first, second);
    if (agentClass !== 'stonith' || names.length !== 1 || !/^[\w.-]+$/.test(first)) return [];
    return this.#options.fenceDirectories.map((directory) => join(directory, first));
  }

  #fileOf(agent: string): string | undefined {
    const [agentClass, provider = '', type = '', ...rest] = agent.split(':');
    if (agentClass !== 'ocf') return this.#pathsOf(agent).find(isExecutable);
    return rest.length === 0 ? this.#options.locator.ocf(provider, type) : undefined;
  }

  /** Explains an agent that counts as not installed only because its file lacks the execute permission. */
  #notExecutable(agent: string): MetadataFailure | undefined {
    const file = this.#pathsOf(agent).find((path) => readProgram(path) !== '');
    return file === undefined
      ? undefined
      : { problem: `${file} is not executable (chmod +x)`, cannotRun: true };
  }

  /** Reads the metadata of an agent. Returns undefined if the agent is not installed. */
  #read(agent: string, isFresh = false): Promise<Reading> | undefined {
    const file = this.#fileOf(agent);
    // A package upgrade can remove the file at any moment.
    const stats = file === undefined ? undefined : statSync(file, { throwIfNoEntry: false });
    if (file === undefined || stats === undefined) return undefined;
    if (isFresh) return this.#load(agent, file);
    const version = `${file} ${stats.size} ${stats.mtimeMs}`;
    const cached = this.#cache.get(agent);
    if (cached?.version === version) return cached.answer;
    const answer = this.#load(agent, file);
    this.#cache.set(agent, { version, answer });
    // Do not cache a failure, which may have been a timeout.
    void answer.then(({ description }) => description.metadata === null && this.#cache.delete(agent));
    return answer;
  }

  async #load(agent: string, file: string): Promise<Reading> {
    if (this.#running >= PARALLEL) await new Promise<void>((resolve) => this.#waiting.push(resolve));
    this.#running++;
    try {
      const report = await (isFenceAgent(agent) ? this.#fenceMetadata(file) : this.#ocfMetadata(agent, file));
      const reads = isFenceAgent(agent) ? [] : scanUsedNames(file, this.#options.ocfRoot);
      const timedOutAfterMs = report.timedOut ? TIMEOUT_MS : undefined;
      const run = { ...report, file, program: readProgram(file), timedOutAfterMs };
      return {
        description: { agent, metadata: metadataFrom(report), reads },
        failure: metadataFailure(run, report.stdout),
      };
    } finally {
      this.#running--;
      this.#waiting.shift()?.();
    }
  }

  #ocfMetadata(agent: string, file: string): Promise<SpawnReport> {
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

  async #fenceMetadata(file: string): Promise<SpawnReport> {
    const byArgument = await this.#run({ file, args: ['-o', 'metadata'], env: {}, input: '' });
    if (metadataFrom(byArgument) !== null) return byArgument;
    return this.#run({ file, args: [], env: {}, input: 'action=metadata\n' });
  }

  #run(program: {
    readonly file: string;
    readonly args: readonly string[];
    readonly env: Readonly<Record<string, string>>;
    readonly input: string;
  }): Promise<SpawnReport> {
    const limits = {
      timeoutMs: TIMEOUT_MS,
      graceMs: 500,
      killWaitMs: 1000,
      maxOutputBytes: MAX_OUTPUT_BYTES,
    };
    return new Promise((resolve) => {
      this.#options.spawner.run({ ...program, ...limits }, resolve);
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
