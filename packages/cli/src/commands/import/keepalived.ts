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
  static override summary =
    'Convert the keepalived configurations of several hosts to one Holdfast configuration.';
  static override description =
    'Pass NODE=FILE for each host, with its current or future node name and its keepalived.conf. If the hosts share ' +
    'one file, pass it for each of them. Virtual IPs become resources, and priorities become scores. The command ' +
    'reports how each line was converted. It changes neither keepalived nor the cluster.';
  static override examples = [
    '<%= config.bin %> import keepalived n1=n1/keepalived.conf n2=n2/keepalived.conf --out moved',
  ];
  static override strict = false;
  static override usage = 'import keepalived NODE=FILE... [--out DIR]';

  override async run(): Promise<ImportResult> {
    const { argv, flags } = await this.parse(ImportKeepalived);
    const hosts = await Promise.all(argv.map((word) => this.#host(String(word))));
    if (hosts.length === 0)
      refuse('expected NODE=FILE for each host, such as n1=/etc/keepalived/keepalived.conf');
    const twice = hosts.find(({ name }, at) => hosts.findIndex((each) => each.name === name) !== at);
    if (twice) refuse(`node ${twice.name} is specified more than once`);
    return this.outputResult(importKeepalived(hosts), flags.out);
  }

  async #host(word: string): Promise<KeepalivedHost> {
    const [, name = '', path = ''] = /^([^=]+)=(.+)$/s.exec(word) ?? [];
    if (name === '') refuse(`invalid argument "${word}": expected NODE=FILE`);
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
