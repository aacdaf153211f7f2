import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { readInput } from '@holdfast/admin';
import { printConfiguration } from '@holdfast/formats';
import {
  type ForeignFile,
  formatImportNotes,
  type ImportResult,
  type NodeAttribute,
} from '@holdfast/importers';
import { HoldfastError, shellWord, withoutSecrets } from '@holdfast/model';
import { Flags } from '@oclif/core';
import { HoldfastCommand } from '../command/holdfast-command.ts';

/** Name of the file with the statements, among those that `--out` writes. */
const STATEMENTS = 'cluster.crm';

/** Commands that give nodes the attributes which they had: only a running cluster has such. */
const ATTRIBUTES = 'attributes.sh';

/** A command that says the files of another product in our terms. It changes no cluster. */
export abstract class ImportCommand extends HoldfastCommand {
  static override baseFlags = {
    ...HoldfastCommand.baseFlags,
    out: Flags.string({
      description: `write ${STATEMENTS}, list.txt and MACHINE/holdfast.json into this folder`,
      helpValue: 'DIR',
    }),
  };

  /**
   * Tells the result: without a folder statements on standard output and the list on the other one; with one everything
   * goes there, and what was not kept is shown. @param sources texts to which the list refers and that no file holds
   */
  protected tell(
    result: ImportResult,
    out: string | undefined,
    sources: readonly ForeignFile[] = [],
  ): ImportResult {
    const { configuration, notes, machines, attributes } = result;
    if (out === undefined) {
      const isShown = process.stdout.isTTY === true || this.jsonEnabled();
      const shown = isShown ? withoutSecrets(configuration) : configuration;
      for (const line of formatImportNotes(notes)) this.logToStderr(line);
      this.say(printConfiguration(shown).trimEnd());
      return withoutSecrets(result);
    }
    const list = formatImportNotes(notes);
    // The first one is refused when it is there: it may have been worked on.
    this.#write(join(out, STATEMENTS), printConfiguration(configuration), 'wx');
    for (const { name, text } of sources) this.#write(join(out, name), text);
    this.#write(join(out, 'list.txt'), `${list.join('\n')}\n`);
    if (attributes) this.#write(join(out, ATTRIBUTES), attributes.map(attributeCommand).join(''));
    for (const machine of machines)
      this.#write(join(out, machine.name, 'holdfast.json'), `${JSON.stringify(machine, null, 2)}\n`);
    const isNews = notes.map(({ outcome }) => outcome !== 'kept');
    this.say(...list.filter((_, at) => isNews[at]));
    const kept = isNews.filter((each) => !each).length;
    const files =
      machines.length > 0 ? `, ${machines.map(({ name }) => `${name}/holdfast.json`).join(', ')}` : '';
    this.say(`${kept} kept, ${notes.length - kept} not: ${out} has list.txt, ${STATEMENTS}${files}`);
    return withoutSecrets(result);
  }

  /** A file with its text. @throws HoldfastError FILE_UNREADABLE, TEXT_ENCODING */
  protected async read(path: string): Promise<ForeignFile> {
    return { name: path === '-' ? 'standard input' : path, text: await readInput(path) };
  }

  /** Only its owner reads it, since it may hold passwords. */
  #write(path: string, text: string, flag = 'w'): void {
    try {
      mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
      writeFileSync(path, text, { mode: 0o600, flag });
    } catch (error) {
      const code = (error as NodeJS.ErrnoException).code ?? String(error);
      const problem = code === 'EEXIST' ? 'it is there already, and may have been changed' : code;
      throw new HoldfastError('FILE_UNWRITABLE', { path, problem });
    }
  }
}

function attributeCommand({ node, name, value }: NodeAttribute): string {
  const words = [node, 'set', name, value].map(shellWord);
  // Scores may begin with a minus.
  return `holdfast node status-attr -- ${words.join(' ')}\n`;
}
