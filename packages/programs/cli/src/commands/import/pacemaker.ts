import { type ForeignFile, type ImportResult, importPacemaker } from '@holdfast/importers';
import { Args, Flags } from '@oclif/core';
import { ImportCommand } from '../../import/import-command.ts';
import { addressesOf, localClusterFiles, md5, readLocalCib } from '../../import/pacemaker-files.ts';

export class ImportPacemaker extends ImportCommand {
  static override summary = 'Convert a Pacemaker/Corosync configuration to Holdfast.';
  static override description =
    'Reads the CIB and the Corosync, sbd and booth files of this host, or the files that you specify. The command ' +
    'reports whether each item is kept, changed or dropped, and why. It changes neither Pacemaker nor Holdfast, and ' +
    'the generated configuration has maintenance-mode on. See docs/moving-from-pacemaker.md for the next steps.';
  static override examples = [
    '<%= config.bin %> import pacemaker --out moved',
    '<%= config.bin %> import pacemaker cib.xml --corosync corosync.conf --out moved',
  ];
  static override args = {
    cib: Args.string({
      description: 'Saved CIB file, or "-" for standard input (default: the CIB of this host)',
    }),
  };
  static override flags = {
    corosync: Flags.string({
      description: 'Path of the corosync.conf that belongs to the CIB',
      helpValue: 'FILE',
    }),
    sbd: Flags.string({ description: 'Path of the sbd settings (/etc/default/sbd)', helpValue: 'FILE' }),
    environment: Flags.string({
      description: "Path of Pacemaker's variables (/etc/default/pacemaker)",
      helpValue: 'FILE',
    }),
    booth: Flags.string({
      description: 'Path of a booth configuration file; can be repeated',
      helpValue: 'FILE',
      multiple: true,
      multipleNonGreedy: true,
    }),
  };

  override async run(): Promise<ImportResult> {
    const { args, flags } = await this.parse(ImportPacemaker);
    const path = args.cib ?? this.fileOf(flags);
    // This host's Corosync, sbd and booth files apply only when its own CIB is imported.
    const own = path === undefined ? localClusterFiles() : { booth: [] };
    const {
      corosync = own.corosync,
      sbd = own.sbd,
      environment = own.environment,
      booth = own.booth,
    } = flags;
    const cib = path === undefined ? this.#ownCib(flags.timeout) : await this.read(path);
    const files = {
      cib,
      ...(corosync === undefined ? {} : { corosync: await this.read(corosync) }),
      ...(sbd === undefined ? {} : { sbd: await this.read(sbd) }),
      ...(environment === undefined ? {} : { environment: await this.read(environment) }),
      booth: await Promise.all(booth.map((each) => this.read(each))),
    };
    // A first pass collects the host names that have to be resolved.
    const names = new Set<string>();
    importPacemaker({ ...files, resolve: (name) => void names.add(name) });
    const addresses = await addressesOf(names);
    const result = importPacemaker({ ...files, md5, resolve: (name) => addresses.get(name) });
    return this.outputResult(result, flags.out, path === undefined ? [cib] : []);
  }

  #ownCib(timeoutMs = 10_000): ForeignFile {
    const { text, isLive } = readLocalCib(timeoutMs);
    if (!isLive)
      this.logToStderr(
        'Pacemaker is not responding on this host: using its saved CIB, which has no promotion scores',
      );
    return { name: 'cib.xml', text };
  }
}
