import type { Cluster } from '../cluster.ts';
import { type CommandAnswer, type CommandCall, EXIT, say } from '../command-call.ts';
import { crmAttribute } from './crm-attribute.ts';

const USAGE = `
Usage: crm_master <command> [<options>]

This command is deprecated. Use crm_attribute with the --promotion option
instead.
`;

/** Implements the deprecated `crm_master`, which sets a promotion score, permanently by default. */
export async function crmMaster(call: CommandCall, cluster: Cluster): Promise<CommandAnswer> {
  const { args, environment } = call;
  if (args.includes('--help')) return say(USAGE);
  const words = [...args];
  const at = words.findIndex((word) => word === '-r' || word === '--resource');
  const [, named] = at < 0 ? [] : words.splice(at, 2);
  const resource = named ?? environment.OCF_RESOURCE_INSTANCE;
  if (!resource) return { code: EXIT.error, stdout: USAGE, stderr: 'error: No resource specified\n' };
  const own = ['--name', `master-${resource}`, '--lifetime', 'forever', ...words];
  return crmAttribute({ ...call, program: 'crm_attribute', args: own }, cluster);
}
