import { readFileSync } from 'node:fs';
import { configurationDifference, fetchConfiguration, secretParameters } from '@holdfast/admin';
import { deleteShadow, shadowFile, shadowNames, writeShadow } from '@holdfast/crmsh-pcs';
import { printConfiguration, readConfiguration } from '@holdfast/formats';
import { type Configuration, HoldfastError } from '@holdfast/model';
import { Args } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';
import { ConfigureLoad } from './load.ts';

const ACTIONS = ['list', 'new', 'reset', 'diff', 'delete', 'commit'];

/** `holdfast configure copy list|new|reset|diff|commit|delete [NAME]`: manages shadow CIBs. */
export class ConfigureCopy extends HoldfastCommand {
  static override summary = 'Work on a copy of the configuration, which no cluster follows.';
  static override description =
    '"new" makes a copy and tells its file; commands work on it with --file FILE, or as "crm -c NAME ...". "diff" tells ' +
    'what it has that the cluster has not, "commit" gives it to the cluster, "reset" makes it anew.';
  static override examples = [
    '<%= config.bin %> configure copy new sandbox',
    'crm -c sandbox configure primitive web Dummy',
    '<%= config.bin %> configure copy diff sandbox',
    '<%= config.bin %> configure copy commit sandbox',
  ];
  static override args = {
    action: Args.string({ description: 'what to do', required: true, options: ACTIONS }),
    name: Args.string({ description: 'name of the copy' }),
  };

  override async run(): Promise<unknown> {
    const { args, flags } = await this.parse(ConfigureCopy);
    const { action, name } = args;
    if (action === 'list') {
      this.printLines(...shadowNames());
      return shadowNames();
    }
    if (name === undefined) throw new HoldfastError('USAGE', { problem: 'the name of the copy is missing' });
    // Shadow CIBs are created from and committed to the live cluster, whichever shadow is selected.
    delete process.env.CIB_shadow;
    const client = this.client(flags);
    switch (action) {
      case 'delete':
        deleteShadow(name);
        this.printLines(`the copy ${name} is deleted`);
        return undefined;
      case 'diff': {
        const { configuration } = await fetchConfiguration(client);
        const shadow = readShadow(name);
        const isSecret = await secretParameters(client, configuration, shadow);
        const lines = configurationDifference(configuration, shadow, isSecret);
        this.printLines(...(lines.length > 0 ? lines : ['they are the same']));
        return lines;
      }
      case 'commit': {
        const { socket, file } = flags;
        const to = [
          ...(socket === undefined ? [] : ['--socket', socket]),
          ...(file === undefined ? [] : ['--file', file]),
        ];
        return ConfigureLoad.run(['replace', shadowFile(name), ...to], this.config);
      }
      default: {
        // The shadow is stored as crmsh statements, because CIB XML would lose the comments.
        const text = printConfiguration((await fetchConfiguration(client)).configuration);
        this.printLines(`${name} is a copy: ${writeShadow(name, text, { isNew: action === 'new' })}`);
        return undefined;
      }
    }
  }
}

function readShadow(name: string): Configuration {
  const path = shadowFile(name);
  try {
    return readConfiguration(readFileSync(path, 'utf8'), { source: path });
  } catch (error) {
    if (error instanceof HoldfastError) throw error;
    throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'copy', id: name });
  }
}
