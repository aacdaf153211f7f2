import { HoldfastCommand } from '../command/holdfast-command.ts';

export class Metrics extends HoldfastCommand {
  static override summary = 'Print metrics in Prometheus format.';
  static override description =
    'Any node reports metrics for the whole cluster without querying the other nodes. To let Prometheus scrape a ' +
    'daemon directly, set "metrics" in its node settings.';
  static override examples = [
    '<%= config.bin %> metrics',
    '<%= config.bin %> metrics > /var/lib/prometheus/node-exporter/holdfast.prom.new',
  ];

  override async run(): Promise<string> {
    const { flags } = await this.parse(Metrics);
    const text = await this.client(flags).metrics();
    this.printLines(text.trimEnd());
    return text;
  }
}
