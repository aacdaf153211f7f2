import { readFileSync } from 'node:fs';
import { configurationDifference, fetchConfiguration, secretParameters } from '@holdfast/admin';
import { deleteShadow, shadowFile, shadowNames, writeShadow } from '@holdfast/crmsh-pcs';
import { printConfiguration, readConfiguration } from '@holdfast/formats';
import { type Configuration, HoldfastError } from '@holdfast/model';
import { Args } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';
import { ConfigureLoad } from './load.ts';

const ACTIONS = ['list', 'new', 'reset', 'diff', 'delete', 'commit'];

export class ConfigureCopy extends HoldfastCommand {
  static override hidden = true;
  static override summary = 'Manage shadow CIBs, which are drafts of the configuration.';
  static override description =
    'A shadow CIB does not affect the cluster until you commit it. To edit one, pass its path to other commands ' +
    'with --file FILE, or use "crm -c NAME ...".\n\n' +
    '"new" copies the cluster configuration to a shadow CIB and prints its path. "diff" compares it with the ' +
    'cluster configuration. "commit" replaces the cluster configuration with it. "reset" overwrites it with the ' +
    'cluster configuration. "delete" deletes it. "list" lists all shadow CIBs.';
  static override examples = [
    '<%= config.bin %> configure copy new sandbox',
    'crm -c sandbox configure primitive web Dummy',
    '<%= config.bin %> configure copy diff sandbox',
    '<%= config.bin %> configure copy commit sandbox',
  ];
  static override args = {
    action: Args.string({
      description: 'Action to perform: list, new, reset, diff, delete or commit',
      required: true,
      options: ACTIONS,
    }),
    name: Args.string({ description: 'Name of the shadow CIB' }),
  };

  override async run(): Promise<unknown> {
    const { args, flags } = await this.parse(ConfigureCopy);
    const { action, name } = args;
    if (action === 'list') {
      this.printLines(...shadowNames());
      return shadowNames();
    }
    if (name === undefined) throw new HoldfastError('USAGE', { problem: 'missing shadow CIB name' });
    // Shadow CIBs are created from and committed to the live cluster, whichever shadow is selected.
    delete process.env.CIB_shadow;
    const client = this.client(flags);
    switch (action) {
      case 'delete':
        deleteShadow(name);
        this.printLines(`deleted shadow CIB ${name}`);
        return undefined;
      case 'diff': {
        const { configuration } = await this.reader(flags).configuration();
        const shadow = readShadow(name);
        const isSecret = await secretParameters(client, configuration, shadow);
        const lines = configurationDifference(configuration, shadow, isSecret);
        this.printLines(...(lines.length > 0 ? lines : ['no differences']));
        return lines;
      }
      case 'commit': {
        const { socket, file } = flags;
        const to = [
          ...(socket === undefined ? [] : ['--socket', socket]),
          ...(file === undefined ? [] : ['--file', file]),
        ];
        return ConfigureLoad.run(['replace', shadowFile(name), '--exact', ...to], this.config);
      }
      default: {
        // The shadow is stored as crmsh statements, because CIB XML would lose the comments.
        const text = printConfiguration((await fetchConfiguration(client)).configuration);
        this.printLines(`wrote shadow CIB ${name}: ${writeShadow(name, text, { isNew: action === 'new' })}`);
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
    throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'shadow CIB', id: name });
  }
}
