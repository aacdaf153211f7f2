import { formatResources, paint, wantsColour } from '@holdfast/admin';
import type { ResourceReport } from '@holdfast/client';
import { escapeControlCharactersDeep } from '@holdfast/model';
import { Flags } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

/** `holdfast resource list`. */
export class ResourceList extends HoldfastCommand {
  static override summary = 'Show all resources, where they run, and why they do not.';
  static override aliases = ['resource:status', 'resource:show'];
  static override flags = {
    only: Flags.string({ description: 'fence devices, or all others', options: ['fencing', 'services'] }),
  };

  override async run(): Promise<readonly ResourceReport[]> {
    const { flags } = await this.parse(ResourceList);
    const { resources: all } = await this.client(flags).status();
    const isSelected = ({ agent }: ResourceReport): boolean =>
      flags.only === undefined || agent.startsWith('stonith:') === (flags.only === 'fencing');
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
