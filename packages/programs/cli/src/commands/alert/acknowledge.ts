import type { Incident } from '@holdfast/client';
import { Args } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

export class AlertAcknowledge extends HoldfastCommand {
  static override summary = 'Acknowledge an open incident.';
  static override description = 'Works without quorum. Closes an incident that only records a past event.';
  static override examples = ['<%= config.bin %> alert acknowledge i4k2x9a'];
  static override args = {
    id: Args.string({ description: 'Incident ID', required: true, ignoreStdin: true }),
  };

  override async run(): Promise<Incident> {
    const { args, flags } = await this.parse(AlertAcknowledge);
    const incident = await this.client(flags).acknowledgeIncident(args.id);
    const state = incident.resolvedMs === undefined ? 'stays open until its problem ends' : 'is closed';
    this.printLines(`incident ${incident.id} was acknowledged by ${incident.acknowledged?.by}, and ${state}`);
    return incident;
  }
}
