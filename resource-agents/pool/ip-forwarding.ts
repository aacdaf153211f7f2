import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type AgentContext, AgentError } from '@holdfast/agent-sdk';
import { familyOf } from './nft-table.ts';

type Context = AgentContext & { readonly parameters: { readonly ip: string } };

const SYSCTLS = {
  ip: '/proc/sys/net/ipv4/ip_forward',
  ip6: '/proc/sys/net/ipv6/conf/all/forwarding',
} as const;

/** Written to the marker file before forwarding is enabled, and replaced once that has succeeded. */
const PENDING = 'pending';

/**
 * Records whether IP forwarding is disabled on this node. If so, it is later enabled for pool traffic only, so that the
 * node does not unexpectedly become a router between its networks.
 */
export function recordForwardingState(context: Context): void {
  const mark = markOf(context);
  if (forwardingProblem(context) !== undefined) writeFileSync(mark, PENDING);
  // Remove the marker of a failed earlier start, because an administrator has enabled forwarding since.
  else if (existsSync(mark) && readFileSync(mark, 'utf8') === PENDING) rmSync(mark);
}

/** Enables IP forwarding. The nftables table must already restrict it to pools. @throws AgentError */
export function startForwarding(context: Context): void {
  const problem = forwardingProblem(context);
  if (problem === undefined) return;
  writeFileSync(markOf(context), '');
  try {
    writeFileSync(sysctlOf(context), '1');
  } catch (error) {
    throw new AgentError(`${problem} and cannot be changed: ${String(error)}`);
  }
}

/** Returns true if IP forwarding was enabled by a pool rather than by the administrator. */
export function forwardsOnlyPools(context: Context): boolean {
  return existsSync(markOf(context));
}

/** Returns an error message if IP forwarding is disabled, otherwise undefined. */
export function forwardingProblem(context: Context): string | undefined {
  const path = sysctlOf(context);
  return readFileSync(path, 'utf8').trim() === '0'
    ? `IP forwarding is disabled on this node: ${path} is 0`
    : undefined;
}

/** Disables IP forwarding when the last pool stops, if a pool enabled it. */
export async function stopForwarding(context: Context): Promise<void> {
  const family = familyOf(context.parameters.ip);
  if (!forwardsOnlyPools(context)) return;
  const tables = await context.runChecked('nft', ['list', 'tables', family]);
  if (tables.includes(` ${family} holdfast_pool_`)) return;
  writeFileSync(sysctlOf(context), '0');
  // Remove the marker, because an administrator may enable forwarding before the next pool starts.
  rmSync(markOf(context));
}

function sysctlOf({ parameters }: Context): string {
  return SYSCTLS[familyOf(parameters.ip)];
}

/** Returns the path of the marker file. Like the sysctl, it is reset at boot. */
function markOf(context: Context): string {
  return join(context.runFolder, `pool-forwarding-${familyOf(context.parameters.ip)}`);
}
