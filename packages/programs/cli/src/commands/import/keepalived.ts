import { globSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { readFileBytes, readStandardInput } from '@holdfast/admin';
import { decodeText } from '@holdfast/formats';
import {
  type ForeignFile,
  type ImportResult,
  importKeepalived,
  type KeepalivedHost,
} from '@holdfast/importers';
import { GUARANTEES, HoldfastError } from '@holdfast/model';
import { Flags } from '@oclif/core';
import { ImportCommand } from '../../import/import-command.ts';

export class ImportKeepalived extends ImportCommand {
  static override summary =
    'Convert the keepalived configurations of several hosts to one Holdfast configuration.';
  static override description =
    'Pass NODE=FILE for each host, with its current or future node name and its keepalived.conf. If the hosts share ' +
    'one file, pass it for each of them. The command reports how each line was converted, and changes neither ' +
    'keepalived nor the cluster.';
  static override examples = [
    '<%= config.bin %> import keepalived n1=n1/keepalived.conf n2=n2/keepalived.conf --out moved',
  ];
  static override flags = {
    guarantee: Flags.option({
      description: 'With availability, fail over without fencing',
      options: GUARANTEES,
    })(),
  };
  static override strict = false;
  static override usage = 'import keepalived NODE=FILE... [--guarantee availability] [--out DIR]';

  override async run(): Promise<ImportResult> {
    const { argv, flags } = await this.parse(ImportKeepalived);
    const hosts = await Promise.all(argv.map((word) => this.#host(String(word))));
    if (hosts.length === 0)
      refuse('expected NODE=FILE for each host, such as n1=/etc/keepalived/keepalived.conf');
    const twice = hosts.find(({ name }, at) => hosts.findIndex((each) => each.name === name) !== at);
    if (twice) refuse(`node ${twice.name} is specified more than once`);
    return this.outputResult(importKeepalived(hosts, flags.guarantee), flags.out);
  }

  async #host(word: string): Promise<KeepalivedHost> {
    const [, name = '', path = ''] = /^([^=]+)=(.+)$/s.exec(word) ?? [];
    if (name === '') refuse(`invalid argument "${word}": expected NODE=FILE`);
    const main = path === '-' ? decoded('standard input', await readStandardInput()) : readFile(path);
    return { name, main, include: included, readScript: (script) => readScript(script, dirname(path)) };
  }
}

/** Returns the files that an `include` pattern matches, relative to the including file. */
function included(pattern: string, from: string): ForeignFile[] {
  const paths = globSync(resolve(dirname(from), pattern), { followSymlinks: true }).filter((path) =>
    statSync(path).isFile(),
  );
  return paths.sort().map(readFile);
}

function readFile(path: string): ForeignFile {
  try {
    return decoded(path, readFileBytes(path));
  } catch (error) {
    throw error instanceof HoldfastError ? error : new HoldfastError('FILE_UNREADABLE', { path });
  }
}

/** keepalived reads bytes, so comments may have any encoding. The importer refuses undecodable values. */
function decoded(name: string, bytes: Buffer): ForeignFile {
  return { name, text: decodeText(bytes, name, { fatal: false }) };
}

/** Reads a host's script. A copy next to its configuration takes precedence, because this may be another host. */
function readScript(path: string, directory: string): string | undefined {
  const copies = [path.replace(/^\/etc\/keepalived\//, ''), basename(path)].map((each) =>
    join(directory, each),
  );
  for (const each of [...copies, path])
    try {
      if (statSync(each).isFile()) return readFileBytes(each).toString('utf8');
    } catch {
      // The report names a script that is unreadable in every place.
    }
  return undefined;
}

function refuse(problem: string): never {
  throw new HoldfastError('USAGE', { problem });
}
