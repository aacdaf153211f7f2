import { HoldfastError } from '@holdfast/model';
import { routeOf } from '@holdfast/pacemaker-tools';
import type { TranslatedCommand } from './crm-arguments.ts';

/**
 * Translates an invocation of a Pacemaker or Corosync tool to a Holdfast command.
 * @throws HoldfastError USAGE if only the daemon can run it
 */
export function translateTool([program = '', ...args]: readonly string[]): TranslatedCommand {
  if (program === 'crm_simulate') return { id: 'crm-simulate', argv: args };
  const { answeredBy } = routeOf({ program, args, environment: {} });
  if (typeof answeredBy === 'object') return answeredBy;
  const problem = `${program} requires the local daemon and root privileges: start holdfastd, or run it as root`;
  throw new HoldfastError('USAGE', { problem });
}
