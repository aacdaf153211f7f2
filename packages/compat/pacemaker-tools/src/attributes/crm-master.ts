import type { Cluster } from '../cluster.ts';
import { type CommandCall, EXIT, succeed, type ToolResult } from '../command-call.ts';
import { crmAttribute } from './crm-attribute.ts';

const USAGE = `
Usage: crm_master <command> [<options>]

This command is deprecated. Use crm_attribute with the --promotion option
instead.
`;

/** Implements the deprecated `crm_master`, which sets a promotion score, permanently by default. */
export async function crmMaster(call: CommandCall, cluster: Cluster): Promise<ToolResult> {
  const { args, environment } = call;
  if (args.includes('--help')) return succeed(USAGE);
  const remaining = [...args];
  const at = remaining.findIndex((arg) => arg === '-r' || arg === '--resource');
  const [, named] = at < 0 ? [] : remaining.splice(at, 2);
  const resource = named ?? environment.OCF_RESOURCE_INSTANCE;
  if (!resource) return { code: EXIT.error, stdout: USAGE, stderr: 'error: No resource specified\n' };
  const own = ['--name', `master-${resource}`, '--lifetime', 'forever', ...remaining];
  return crmAttribute({ ...call, program: 'crm_attribute', args: own }, cluster);
}
