import { type AgentContext, AgentError, parameter } from '@holdfast/agent-sdk';
import { isSameFamily, type NetworkInterface } from '../network/network.ts';
import { type AddressOnInterface, type Conflict, findOtherHolder, type ProbeResult } from './neighbours.ts';

/** Time to wait for another host to release an address. A node that was just fenced may still reply. */
const RELEASE_WAIT_MS = 3000;

/**
 * Fails if another host has one of the addresses and does not release it in time, except under `unsafe-recovery`.
 * @returns the addresses for which this host could not ask
 * @throws AgentError
 */
export async function rejectAddressesInUse(
  context: AgentContext,
  targets: readonly AddressOnInterface[],
  interfaces: readonly NetworkInterface[],
): Promise<ProbeResult['unasked']> {
  let result: ProbeResult = { conflicts: [], unasked: [] };
  let mayStay: boolean | undefined;
  const isFree = await context.waitUntil(
    async () => {
      result = await findOtherHolder(targets, interfaces, { isClaim: true });
      const [first] = result.conflicts;
      if (first === undefined) return true;
      mayStay ??= await isUnsafe(context, first.address);
      return mayStay;
    },
    Math.min(RELEASE_WAIT_MS, context.remainingMs),
  );
  const { conflicts, unasked } = result;
  const [conflict] = conflicts;
  if (!isFree && conflict !== undefined) throw await conflictError(context, conflict);
  // The kernel checks an IPv6 address instead.
  const unchecked = unasked.find(({ address }) => !address.includes(':'));
  if (unchecked)
    context.log('warn', `cannot check whether ${unchecked.address} is in use: ${unchecked.error.message}`);
  return unasked;
}

/** Describes the other host by its MAC address and any other addresses it has in the neighbour cache. */
export async function conflictError(
  context: AgentContext,
  { address, on, hardware }: Conflict,
): Promise<AgentError> {
  const { code, stdout } = await context.run('ip', ['-json', 'neigh', 'show', 'dev', on.ifname]);
  const known = code === 0 ? (JSON.parse(stdout || '[]') as { dst?: string; lladdr?: string }[]) : [];
  const others = known
    .filter(({ lladdr }) => lladdr?.toLowerCase() === hardware)
    .flatMap(({ dst }) => dst ?? [])
    .filter((other) => other !== address && isSameFamily(other, address));
  const host = [hardware, ...others.slice(0, 3)].join(', ');
  return new AgentError(`${address} is already in use by another host: ${host}`);
}

/** Returns true if `unsafe-recovery` allows taking an address from a lost node that may still have it. */
async function isUnsafe(context: AgentContext, address: string): Promise<boolean> {
  const query = ['--type', 'crm_config', '--name', 'unsafe-recovery', '--query', '--quiet'];
  const { code, stdout } = await context.run('crm_attribute', query, { timeoutMs: RELEASE_WAIT_MS });
  if (code !== 0 || !parameter.boolean({ text: 'Cluster option' }).read(stdout)) return false;
  context.log(
    'warn',
    `${address} is already in use by another host; adding it anyway because unsafe-recovery is set`,
  );
  return true;
}
