import type { DrillReport } from '@holdfast/client';
import { HoldfastError } from '@holdfast/model';
import { Args } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';
import { fetchReports, reportLines } from '../../drill/drill-reports.ts';

export class DrillShow extends HoldfastCommand {
  static override summary =
    'Show the report of a drill: the forecast, each outage and the differences from the forecast.';
  static override examples = ['<%= config.bin %> drill show web'];
  static override args = {
    id: Args.string({
      description: 'Drill ID from "drill list", or a resource ID for its latest drill',
      required: true,
    }),
  };

  override async run(): Promise<DrillReport> {
    const { args, flags } = await this.parse(DrillShow);
    const reports = await fetchReports(this.client(flags));
    const found = reports.findLast(({ id, resource }) => id === args.id || resource === args.id);
    if (!found) throw new HoldfastError('NOT_KEPT', { kind: 'drill', id: args.id });
    this.printLines(...reportLines(found));
    return found;
  }
}
