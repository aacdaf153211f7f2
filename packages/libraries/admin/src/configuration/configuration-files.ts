import { readdir, stat } from 'node:fs/promises';
import { join } from 'node:path';
import type { ControlClient } from '@holdfast/client';
import { declaredConfiguration, locateError, type ParsedStatement, readStatements } from '@holdfast/formats';
import {
  type Configuration,
  diffConfigurations,
  HoldfastError,
  LIMITS,
  type RevisionedConfiguration,
} from '@holdfast/model';
import { configurationDifference } from '../history/configuration-difference.ts';
import { fetchConfiguration } from './edit-configuration.ts';
import { removedInitialDefaults } from './initial-defaults.ts';
import { readInput } from './read-input.ts';
import { secretParameters } from './secret-parameters.ts';

/** How a cluster differs from its configuration files. */
export interface Drift {
  readonly base: RevisionedConfiguration;
  /** The configuration that matches the files. */
  readonly wanted: Configuration;
  /** The lines of the diff, without secrets. Empty if the cluster matches the files. */
  readonly difference: readonly string[];
  /** Effects that are easy to overlook in the diff. */
  readonly notes: readonly string[];
}

/** The files that declare the whole configuration of a cluster. */
export class ConfigurationFiles {
  readonly #path: string;
  readonly #texts = new Map<string, string>();
  #statements: readonly ParsedStatement[] = [];

  /** @param path a file, a directory of `*.crm` files, or `-` for standard input */
  constructor(path: string) {
    this.#path = path;
  }

  /**
   * Reads the files and compares the cluster with them. @throws HoldfastError, USAGE if they are empty
   * @param read returns the cluster's configuration
   */
  async compare(client: ControlClient, read = () => fetchConfiguration(client)): Promise<Drift> {
    await this.#read();
    const base = await read();
    const present = base.configuration;
    const members = (await client.status()).nodes.map(({ name }) => name);
    const {
      configuration: wanted,
      notes,
      recordNotes,
    } = declaredConfiguration(present, this.#statements, members);
    if (diffConfigurations(present, wanted).operations.length === 0)
      return { base, wanted, difference: [], notes: recordNotes };
    const lines = configurationDifference(present, wanted, await secretParameters(client, present, wanted));
    const difference = lines.length > 0 ? lines : ['  (the order or the ids of attribute sets differ)'];
    return { base, wanted, difference, notes: [...notes, ...removedInitialDefaults(present, wanted)] };
  }

  /** Adds to an error about an object the position of its statement. Also returns the text of that file. */
  locate(error: HoldfastError): { readonly error: HoldfastError; readonly text: string | undefined } {
    // The line of a valid statement is not quoted, because it may contain a password.
    if (!error.position && this.#statements.length > 0) {
      const sources = [...this.#texts].map(([name, text]) => ({ name, text }));
      return { error: locateError(error, sources), text: undefined };
    }
    return { error, text: this.#texts.get(error.position?.source ?? '') };
  }

  async #read(): Promise<void> {
    let size = 0;
    for (const file of await filesAt(this.#path)) {
      const text = await readInput(file);
      size += text.length;
      // The parser limits each file, but a directory may have any number of them.
      if (this.#texts.size > 0 && size > LIMITS.sourceTextBytes)
        throw new HoldfastError('CONFIG_TOO_LARGE', { size, limit: LIMITS.sourceTextBytes });
      this.#texts.set(file === '-' ? 'standard input' : file, text);
    }
    this.#statements = [...this.#texts].flatMap(([source, text]) => readStatements(text, { source }));
    if (this.#statements.length > 0) return;
    const what = this.#texts.size === 0 ? '*.crm files' : 'statements';
    throw new HoldfastError('USAGE', {
      problem: `${this.#path === '-' ? 'standard input' : this.#path} contains no ${what}; check that it is the right input`,
    });
  }
}

async function filesAt(path: string): Promise<string[]> {
  if (path === '-' || !(await stat(path).catch(() => undefined))?.isDirectory()) return [path];
  const names = await readdir(path).catch(() => {
    throw new HoldfastError('FILE_UNREADABLE', { path });
  });
  // Hidden files are skipped as by the shell's `*.crm`, because editors keep their locks in them.
  const chosen = names.filter((name) => name.endsWith('.crm') && !name.startsWith('.'));
  return chosen.sort().map((name) => join(path, name));
}
