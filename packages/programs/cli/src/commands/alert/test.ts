import type { AlertTest } from '@holdfast/client';
import { EXIT, HoldfastError } from '@holdfast/model';
import { Args } from '@oclif/core';
import { HoldfastCommand } from '../../command/holdfast-command.ts';

export class AlertTestCommand extends HoldfastCommand {
  static override summary = 'Send a test alert and report delivery for each recipient.';
  static override description =
    'The node that receives the command runs each alert once for each recipient, as it would for a node event. ' +
    'Exits with 1 if any delivery fails.';
  static override examples = ['<%= config.bin %> alert test', '<%= config.bin %> alert test mail-admins'];
  static override args = { alert: Args.string({ description: 'Test only this alert' }) };

  override async run(): Promise<readonly AlertTest[]> {
    const { args, flags } = await this.parse(AlertTestCommand);
    const results = await this.client(flags).testAlerts(args.alert);
    if (results.length === 0 && args.alert !== undefined)
      throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'alert', id: args.alert });
    if (results.length === 0) this.printLines('No alerts are configured: see docs/monitoring.md.');
    for (const { alert, recipient, problem, tookMs } of results) {
      const who = recipient === null ? alert : `${alert} to ${recipient}`;
      this.printLines(
        `${who}: ${problem === null ? `delivered in ${tookMs} ms` : `delivery FAILED: ${problem}`}`,
      );
    }
    if (results.some(({ problem }) => problem !== null)) process.exitCode = EXIT.error;
    return results;
  }
}
