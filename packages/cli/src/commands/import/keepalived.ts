import { globSync, statSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import { readTextFile } from '@holdfast/admin';
import {
  type ForeignFile,
  type ImportResult,
  importKeepalived,
  type KeepalivedHost,
} from '@holdfast/importers';
import { HoldfastError } from '@holdfast/model';
import { ImportCommand } from '../../import/import-command.ts';

/** `holdfast import keepalived n1=FILE n2=FILE`. */
export class ImportKeepalived extends ImportCommand {
  static override summary = 'Say what keepalived does on some machines as one configuration.';
  static override description =
    'Each machine is named as it is, or will be, in the cluster, with its own keepalived.conf; a file that all share is ' +
    'given to each. Addresses become resources with the priorities as scores, and it is told of each line what became ' +
    'of it. Nothing is changed anywhere.';
  static override examples = [
    '<%= config.bin %> import keepalived n1=n1/keepalived.conf n2=n2/keepalived.conf --out moved',
  ];
  static override strict = false;
  static override usage = 'import keepalived NODE=FILE... [--out DIR]';

  override async run(): Promise<ImportResult> {
    const { argv, flags } = await this.parse(ImportKeepalived);
    const hosts = await Promise.all(argv.map((word) => this.#host(String(word))));
    if (hosts.length === 0) refuse('name each machine with its file: n1=/etc/keepalived/keepalived.conf');
    const twice = hosts.find(({ name }, at) => hosts.findIndex((each) => each.name === name) !== at);
    if (twice) refuse(`${twice.name} is named twice`);
    return this.outputResult(importKeepalived(hosts), flags.out);
  }

  async #host(word: string): Promise<KeepalivedHost> {
    const [, name = '', path = ''] = /^([^=]+)=(.+)$/s.exec(word) ?? [];
    if (name === '') refuse(`"${word}" does not name a machine: NODE=FILE`);
    return { name, main: await this.read(path), include: (pattern, from) => included(pattern, from) };
  }
}

/** Returns the files that an `include` pattern matches, relative to the including file. */
function included(pattern: string, from: string): ForeignFile[] {
  const paths = globSync(resolve(dirname(from), pattern)).filter((path) => statSync(path).isFile());
  return paths.sort().map((path) => ({ name: path, text: readTextFile(path) }));
}

function refuse(problem: string): never {
  throw new HoldfastError('USAGE', { problem });
}
