import { HoldfastError } from '@holdfast/model';
import { routeOf } from '@holdfast/pacemaker-tools';
import type { TranslatedCommand } from './crm-arguments.ts';

/**
 * Turns a call of a program of Pacemaker or Corosync into a command of ours.
 * @throws HoldfastError USAGE for one that only the daemon answers
 */
export function translateTool([program = '', ...args]: readonly string[]): TranslatedCommand {
  if (program === 'crm_simulate') return { id: 'crm-simulate', argv: args };
  const { answeredBy } = routeOf({ program, args, environment: {} });
  if (typeof answeredBy === 'object') return answeredBy;
  const problem = `${program} is answered by the daemon of this machine, for root: it does not run, or you are not root`;
  throw new HoldfastError('USAGE', { problem });
}
