/*
 * A guard is a persistent drop-in with a condition, which keeps systemd from starting a unit without a permit. It also
 * holds at boot and without the daemon. Unlike a mask or an assertion, a failed condition skips the unit without
 * failing the units that require it. It has no effect on a unit that is running. See systemd.unit(5).
 */
import { mkdir, readdir, readFile, rm, rmdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { UnitPermits } from './unit-permits.ts';
import type { UnitProperties } from './unit-properties.ts';
import { isTimer, workingParts } from './wrapper-unit.ts';

/** Sorts after the operator's `override.conf`, in which an empty condition would reset the guard's. */
export const GUARD_FILE = 'zz-holdfast-guard.conf';

export interface UnitGuardsOptions {
  readonly permits: UnitPermits;
  /** Tells the guards of this daemon from those of another daemon on the host. */
  readonly stateDirectory: string;
  /** systemd's persistent unit directory. @default /etc/systemd/system */
  readonly directory?: string;
}

/** The guard files of one daemon. systemd needs a reload to notice a change. */
export class UnitGuards {
  readonly #permits: UnitPermits;
  readonly #directory: string;
  readonly #header: string;

  constructor({ permits, stateDirectory, directory = '/etc/systemd/system' }: UnitGuardsOptions) {
    this.#permits = permits;
    this.#directory = directory;
    this.#header = `# Written by holdfastd for the node in ${JSON.stringify(stateDirectory)}.\n`;
  }

  /** Returns the units that have a guard. Throws if that is unknown for one, whose guard might never be removed. */
  async list(): Promise<Set<string>> {
    const units = new Set<string>();
    for (const entry of await readdir(this.#directory)) {
      if (!entry.endsWith('.d')) continue;
      const text = await readFile(join(this.#directory, entry, GUARD_FILE), 'utf8').catch(emptyIfAbsent);
      if (text.startsWith(this.#header)) units.add(entry.slice(0, -'.d'.length));
    }
    return units;
  }

  async write(unit: string): Promise<void> {
    // systemd shows the description and the condition to whoever asks why the unit has not started.
    const text = `${this.#header}# The unit starts only where the cluster runs it, or in maintenance: see systemd-services.md in the manual.
# In an emergency, delete this file and run: systemctl daemon-reload
[Unit]
Description=${unit}, which only the Holdfast cluster may start
ConditionDirectoryNotEmpty=${this.#permits.directoryOf(unit)}
`;
    await mkdir(join(this.#directory, `${unit}.d`), { recursive: true });
    // The next boot may follow a fencing.
    await writeFile(join(this.#directory, `${unit}.d`, GUARD_FILE), text, { flush: true });
  }

  async remove(unit: string): Promise<void> {
    await rm(join(this.#directory, `${unit}.d`, GUARD_FILE), { force: true });
    // The directory may have other drop-ins.
    await rmdir(join(this.#directory, `${unit}.d`)).catch(() => undefined);
  }
}

function emptyIfAbsent(error: NodeJS.ErrnoException): string {
  if (error.code === 'ENOENT' || error.code === 'ENOTDIR') return '';
  throw error;
}

/**
 * Returns the names of the units that are guarded for a resource: its own, and those that do its work. The job of a
 * timer is left out, because a person who starts a backup by hand would take its silent omission for a success.
 */
export function guardedNames(unit: UnitProperties, parts: readonly UnitProperties[]): string[] {
  const known = new Map(parts.map((each) => [each.name, each]));
  return [unit, ...(isTimer(unit) ? [] : workingParts(unit, known))].map(({ name }) => name);
}
