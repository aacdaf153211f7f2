import { existsSync, mkdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { readInput, restrictStandardOutput, writePrivateFile } from '@holdfast/admin';
import { printConfiguration } from '@holdfast/formats';
import {
  type ForeignFile,
  formatImportNotes,
  type ImportResult,
  type NodeAttribute,
} from '@holdfast/importers';
import { HoldfastError, withoutSecrets } from '@holdfast/model';
import { quoteForShell } from '@holdfast/text';
import { Flags } from '@oclif/core';
import { HoldfastCommand } from '../command/holdfast-command.ts';

const STATEMENTS = 'cluster.crm';

/** Name of the script that restores transient node attributes, which exist only in a running cluster. */
const ATTRIBUTES = 'attributes.sh';

/** A command that converts another product's configuration for Holdfast. It does not change any cluster. */
export abstract class ImportCommand extends HoldfastCommand {
  static override baseFlags = {
    ...HoldfastCommand.baseFlags,
    out: Flags.string({
      description: `Write ${STATEMENTS}, list.txt and NODE/holdfast.json to this directory`,
      helpValue: 'DIR',
    }),
  };

  /**
   * Outputs the result. Without `out`, the statements go to standard output and the import notes to standard error.
   * With `out`, both are written to that directory, and the notes on changed or dropped items are printed. @param
   * sources inputs that the notes refer to but that exist in no file
   */
  protected outputResult(
    result: ImportResult,
    out: string | undefined,
    sources: readonly ForeignFile[] = [],
  ): ImportResult {
    const { configuration, notes, machines, attributes } = result;
    if (out === undefined) {
      const isShown = process.stdout.isTTY === true || this.jsonEnabled();
      if (!isShown) restrictStandardOutput();
      const shown = isShown ? withoutSecrets(configuration) : configuration;
      for (const line of formatImportNotes(notes)) this.logToStderr(line);
      this.printLines(printConfiguration(shown).trimEnd());
      return withoutSecrets(result);
    }
    const list = formatImportNotes(notes);
    // Fail if the configuration file exists, because the user may have edited it.
    this.#write(join(out, STATEMENTS), printConfiguration(configuration), { isNew: true });
    for (const { name, text } of sources) this.#write(join(out, name), text);
    this.#write(join(out, 'list.txt'), `${list.join('\n')}\n`);
    if (attributes) this.#write(join(out, ATTRIBUTES), attributes.map(attributeCommand).join(''));
    for (const machine of machines)
      this.#write(join(out, machine.name, 'holdfast.json'), `${JSON.stringify(machine, null, 2)}\n`);
    const isNotKept = notes.map(({ outcome }) => outcome !== 'kept');
    this.printLines(...list.filter((_, at) => isNotKept[at]));
    const kept = isNotKept.filter((each) => !each).length;
    const files =
      machines.length > 0 ? `, ${machines.map(({ name }) => `${name}/holdfast.json`).join(', ')}` : '';
    this.printLines(
      `${kept} kept, ${notes.length - kept} changed or dropped; wrote list.txt, ${STATEMENTS}${files} to ${out}`,
    );
    return withoutSecrets(result);
  }

  /** Reads an input file. @throws HoldfastError FILE_UNREADABLE, TEXT_ENCODING */
  protected async read(path: string): Promise<ForeignFile> {
    return { name: path === '-' ? 'standard input' : path, text: await readInput(path) };
  }

  #write(path: string, text: string, { isNew = false } = {}): void {
    const unwritable = (problem: string) => new HoldfastError('FILE_UNWRITABLE', { path, problem });
    if (isNew && existsSync(path)) throw unwritable('the file already exists and may have been edited');
    try {
      mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    } catch (error) {
      throw unwritable(String((error as NodeJS.ErrnoException).code));
    }
    writePrivateFile(path, text, { isNew });
  }
}

function attributeCommand({ node, name, value }: NodeAttribute): string {
  const words = [node, 'set', name, value].map(quoteForShell);
  // `--` is needed because a score may start with a minus sign.
  return `holdfast node status-attr -- ${words.join(' ')}\n`;
}
