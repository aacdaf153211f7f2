import type { DrillReport, DrillsReport } from '@holdfast/client';
import { HoldfastCommand } from '../../command/holdfast-command.ts';
import { clockText, downtimeText, fetchReports } from '../../drill/drill-reports.ts';

export class DrillList extends HoldfastCommand {
  static override summary = 'List running, scheduled and finished drills.';
  static override examples = ['<%= config.bin %> drill list'];

  override async run(): Promise<DrillsReport & { readonly ended: readonly DrillReport[] }> {
    const { flags } = await this.parse(DrillList);
    const client = this.client(flags);
    const { running, planned } = await client.drills();
    await this.reader(flags).checkAge();
    const ended = await fetchReports(client);
    if (running) this.printLines(`${running.id}: ${running.phase} (run by ${running.runner})`);
    for (const { name, when, zone, nextMs, by } of planned)
      this.printLines(`${name}: ${when} (${zone}), next run ${clockText(nextMs)}, requested by ${by}`);
    for (const report of ended) {
      const differs = report.differences.length > 0 ? ', differed from the forecast' : '';
      this.printLines(`${report.id}: ${report.outcome}, ${downtimeText(report)}${differs}`);
    }
    if (!running && planned.length + ended.length === 0)
      this.printLines('No drills found. See: holdfast drill --help');
    return { running, planned, ended };
  }
}
