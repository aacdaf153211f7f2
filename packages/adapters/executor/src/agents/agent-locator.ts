import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { isExecutable } from '../host/is-executable.ts';

/** Directories that contain this host's agents. */
export interface AgentDirectories {
  /** OCF_ROOT. Agents are under `resource.d/PROVIDER/`. */
  readonly ocfRoot: string;
  /** Additional PROVIDER/TYPE directories, searched first. They hold the agents that Holdfast ships. */
  readonly ocfDirectories?: readonly string[];
  /** @default /etc/init.d */
  readonly lsbDirectory?: string;
}

/** Finds agent files by class, provider and type. */
export class AgentLocator {
  readonly #ocfDirectories: readonly string[];
  readonly #lsbDirectory: string;

  constructor(directories: AgentDirectories) {
    this.#ocfDirectories = [...(directories.ocfDirectories ?? []), join(directories.ocfRoot, 'resource.d')];
    this.#lsbDirectory = directories.lsbDirectory ?? '/etc/init.d';
  }

  /** Returns the path of an executable OCF agent, or undefined. */
  ocf(provider: string, type: string): string | undefined {
    return this.ocfPaths(provider, type).find(isExecutable);
  }

  /** Returns the paths at which an OCF agent is searched for, in order. */
  ocfPaths(provider: string, type: string): string[] {
    if (!isPlainName(provider) || !isPlainName(type)) return [];
    return this.#ocfDirectories.map((directory) => join(directory, provider, type));
  }

  /** Returns the path of an executable init script, or undefined. */
  lsb(type: string): string | undefined {
    if (!isPlainName(type)) return undefined;
    const path = join(this.#lsbDirectory, type);
    return isExecutable(path) ? path : undefined;
  }

  /** Lists this host's OCF agents as `PROVIDER:TYPE`, sorted. Names with a leading dot are skipped. */
  listOcf(): string[] {
    const found = new Set<string>();
    for (const directory of this.#ocfDirectories) {
      for (const provider of visibleEntries(directory)) {
        for (const type of visibleEntries(join(directory, provider))) {
          if (isExecutable(join(directory, provider, type))) found.add(`${provider}:${type}`);
        }
      }
    }
    return [...found].sort();
  }
}

/** Rejects names that could escape the agent directories (path traversal). */
function isPlainName(name: string): boolean {
  return /^[A-Za-z0-9_][A-Za-z0-9_.@:+-]*$/.test(name);
}

/** Lists the entries of a directory except hidden ones. Returns none if it is unreadable. */
export function visibleEntries(directory: string): string[] {
  try {
    return readdirSync(directory).filter((name) => !name.startsWith('.'));
  } catch {
    return [];
  }
}
