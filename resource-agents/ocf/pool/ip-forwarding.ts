import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { type AgentContext, AgentError } from '@holdfast/agent-sdk';
import { withHostLock } from './host-lock.ts';
import { setIpv6Forwarding } from './ipv6-forwarding.ts';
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
 * node does not unexpectedly become a router between its networks. The caller must hold the host lock.
 */
export function recordForwardingState(context: Context): void {
  const mark = markOf(context);
  if (forwardingProblem(context) !== undefined) writeFileSync(mark, PENDING);
  // Remove the marker of a failed earlier start, because an administrator has enabled forwarding since.
  else if (existsSync(mark) && readFileSync(mark, 'utf8') === PENDING) rmSync(mark);
}

/** Enables IP forwarding. The nftables table must already restrict it to pools. @throws AgentError */
export async function startForwarding(context: Context): Promise<void> {
  await withHostLock(context.runFolder, async () => {
    const problem = forwardingProblem(context);
    if (problem === undefined) return;
    writeFileSync(markOf(context), '');
    try {
      setForwarding(context, true);
    } catch (error) {
      throw new AgentError(`${problem} and cannot be changed: ${String(error)}`);
    }
  });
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

/** Returns an error message if nftables pools drop all other forwarded traffic, otherwise undefined. */
export async function restrictionProblem(context: Context): Promise<string | undefined> {
  if (!forwardsOnlyPools(context) || !(await hasPoolTables(context))) return undefined;
  return (
    'IP forwarding is enabled only for the pools with backend=nftables: ' +
    `stop them, set ${sysctlOf(context)} to 1, and start them again`
  );
}

/** Disables IP forwarding when the last pool stops, if a pool enabled it. */
export async function stopForwarding(context: Context): Promise<void> {
  if (!forwardsOnlyPools(context)) return;
  await withHostLock(context.runFolder, async () => {
    if (!forwardsOnlyPools(context) || (await hasPoolTables(context))) return;
    setForwarding(context, false);
    // Remove the marker, because an administrator may enable forwarding before the next pool starts.
    rmSync(markOf(context));
  });
}

async function hasPoolTables(context: Context): Promise<boolean> {
  const family = familyOf(context.parameters.ip);
  const tables = await context.runChecked('nft', ['list', 'tables', family]);
  return tables.includes(` ${family} holdfast_pool_`);
}

function setForwarding(context: Context, isEnabled: boolean): void {
  if (familyOf(context.parameters.ip) === 'ip6') setIpv6Forwarding(isEnabled);
  else writeFileSync(sysctlOf(context), isEnabled ? '1' : '0');
}

function sysctlOf({ parameters }: Context): string {
  return SYSCTLS[familyOf(parameters.ip)];
}

/** Returns the path of the marker file. Like the sysctl, it is reset at boot. */
function markOf(context: Context): string {
  return join(context.runFolder, `pool-forwarding-${familyOf(context.parameters.ip)}`);
}
