import type { DrillReport, DrillsReport } from '@holdfast/client';
import { HoldfastCommand } from '../../command/holdfast-command.ts';
import { clockText, downtimeText, fetchReports } from '../../drill/drill-reports.ts';

/** `holdfast drill list`. */
export class DrillList extends HoldfastCommand {
  static override summary = 'List drills: under way, by calendar, and those that have ended.';

  override async run(): Promise<DrillsReport & { readonly ended: readonly DrillReport[] }> {
    const { flags } = await this.parse(DrillList);
    const client = this.client(flags);
    const { running, planned } = await client.drills();
    const ended = await fetchReports(client);
    if (running) this.printLines(`${running.id}: ${running.phase} (from ${running.runner})`);
    for (const { name, when, zone, nextMs, by } of planned)
      this.printLines(`${name}: ${when} (${zone}), next ${clockText(nextMs)}, asked for by ${by}`);
    for (const report of ended) {
      const differs = report.differences.length > 0 ? ', not as forecast' : '';
      this.printLines(`${report.id}: ${report.outcome}, ${downtimeText(report)}${differs}`);
    }
    if (!running && planned.length + ended.length === 0)
      this.printLines('There was no drill yet: holdfast drill --help');
    return { running, planned, ended };
  }
}
