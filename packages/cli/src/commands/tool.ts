import { translateTool } from '@holdfast/crmsh-pcs';
import { HoldfastError } from '@holdfast/model';
import { Command } from '@oclif/core';
import { takeDestination } from '../command/chosen-file.ts';
import { quickTool } from '../tool/quick-tool.ts';

/** `holdfast tool NAME ...`: what stands behind programs that the daemon does not answer itself. */
export class Tool extends Command {
  static override summary = 'Accept the command lines of crm_verify, corosync-quorumtool and others.';
  static override examples = [
    '<%= config.bin %> tool crm_verify -x cib.xml',
    '<%= config.bin %> tool corosync-quorumtool -s',
  ];
  static override strict = false;
  static override usage = 'tool NAME [ARGUMENT]...';

  override async run(): Promise<unknown> {
    // Behind `--file FILE` it comes this way.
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
