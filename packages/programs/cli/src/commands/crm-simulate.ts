import { Command } from '@oclif/core';
import { runCrmSimulate } from '../simulate/crm-simulate-program.ts';

/** `holdfast crm-simulate`: the simulator with the options and output of Pacemaker's `crm_simulate`. */
export class CrmSimulate extends Command {
  static override hidden = true;
  static override summary = 'Run the simulator with the options and output of crm_simulate.';
  static override description = 'See `crm_simulate --help-all` for its options.';
  static override examples = ['<%= config.bin %> crm-simulate -x cib.xml -S'];
  static override strict = false;
  static override usage =
    'crm-simulate -L|-p|-x FILE [-R|-S|-X] [-sUAcQ] [-t TIME] [-D|-G|-I|-O FILE] [EVENTS]';

  override async run(): Promise<void> {
    await runCrmSimulate(this.argv, () => this.config.version);
  }
}
