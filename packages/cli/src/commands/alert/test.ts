import type { AlertTest } from '@holdfast/client';
import { EXIT, HoldfastError } from '@holdfast/model';
import { Args } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

/** `holdfast alert test`: sends a test alert and reports the delivery to each recipient. */
export class AlertTestCommand extends HoldfastCommand {
  static override summary = 'Tell the recipients of alerts that this is a test, and show whom it reached.';
  static override description =
    'The member that is asked runs each alert for each recipient once, as for an event of a node. Exits with 1 when one ' +
    'was not reached.';
  static override examples = ['<%= config.bin %> alert test', '<%= config.bin %> alert test mail-admins'];
  static override args = { alert: Args.string({ description: 'only this alert' }) };

  override async run(): Promise<readonly AlertTest[]> {
    const { args, flags } = await this.parse(AlertTestCommand);
    const results = await this.client(flags).testAlerts(args.alert);
    if (results.length === 0 && args.alert !== undefined)
      throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'alert', id: args.alert });
    if (results.length === 0) this.printLines('No alerts are configured: see docs/monitoring.md.');
    for (const { alert, recipient, problem, tookMs } of results) {
      const who = recipient === null ? alert : `${alert} to ${recipient}`;
      this.printLines(`${who}: ${problem === null ? `told within ${tookMs} ms` : `NOT reached: ${problem}`}`);
    }
    if (results.some(({ problem }) => problem !== null)) process.exitCode = EXIT.error;
    return results;
  }
}
