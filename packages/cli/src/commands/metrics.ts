import { HoldfastCommand } from '../command/holdfast-command.ts';

/** `holdfast metrics`: prints metrics in Prometheus format. */
export class Metrics extends HoldfastCommand {
  static override summary = 'Print the cluster in numbers, as Prometheus reads them.';
  static override description =
    'Any member tells of the whole cluster, without asking the others. A daemon can also be scraped: "metrics" in its ' +
    'local configuration.';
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
