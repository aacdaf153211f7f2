import { formatResources, paint, wantsColour } from '@holdfast/admin';
import type { ResourceReport } from '@holdfast/client';
import { isFenceAgent } from '@holdfast/model';
import { escapeControlCharactersDeep } from '@holdfast/text';
import { Flags } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

export class ResourceList extends HoldfastCommand {
  static override summary = 'List resources and show where each is running, or why it is not.';
  static override examples = [
    '<%= config.bin %> resource list',
    '<%= config.bin %> resource list --only fencing',
  ];
  static override flags = {
    only: Flags.string({
      description: 'Show only one kind: fencing (fence devices) or services (all other resources)',
      options: ['fencing', 'services'],
    }),
  };

  protected override readonly keepsJsonList = true;

  override async run(): Promise<readonly ResourceReport[]> {
    const { flags } = await this.parse(ResourceList);
    const { resources: all } = await this.reader(flags).status();
    const isSelected = ({ agent }: ResourceReport): boolean =>
      flags.only === undefined || isFenceAgent(agent) === (flags.only === 'fencing');
    const resources = all.filter(isSelected);
    this.printColoured(
      ...formatResources(
        escapeControlCharactersDeep(resources),
        paint(wantsColour(process.stdout, process.env)),
      ),
    );
    return resources;
  }
}
