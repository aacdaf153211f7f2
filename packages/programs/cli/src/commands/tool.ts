import { translateTool } from '@holdfast/crmsh-pcs';
import { HoldfastError } from '@holdfast/model';
import { Command } from '@oclif/core';
import { takeDestination } from '../command/cib-selection.ts';
import { quickTool } from '../tool/quick-tool.ts';

/** `holdfast tool NAME ...`: implements the compatibility programs that the daemon does not serve itself. */
export class Tool extends Command {
  static override summary = 'Run a Pacemaker or Corosync command, such as crm_verify or corosync-quorumtool.';
  static override examples = [
    '<%= config.bin %> tool crm_verify -x cib.xml',
    '<%= config.bin %> tool corosync-quorumtool -s',
  ];
  static override strict = false;
  static override usage = 'tool NAME [ARGUMENT]...';

  override async run(): Promise<unknown> {
    // A leading `--file FILE` bypasses the fast path in `main.ts`, so `quickTool` is tried here too.
    const { to, words } = takeDestination(this.argv);
    if (await quickTool(words, to)) return undefined;
    const { id, argv } = translateTool(words);
    return this.config.runCommand(id, [...argv]);
  }

  protected override async catch(error: Error): Promise<void> {
    if (!(error instanceof HoldfastError)) throw error;
    process.exitCode = error.exitCode;
    this.logToStderr(`error: ${error.message}`);
  }
}
