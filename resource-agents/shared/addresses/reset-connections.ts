import type { AddressSet } from './address-set.ts';

/** The kernel limits the size of a filter. */
const ADDRESSES_PER_CALL = 100;
const TIMEOUT_MS = 2000;
/** The states in which a client may be waiting. A listening socket must stay, because its server may keep running. */
const STATES = ['established', 'close-wait', 'fin-wait-1'].flatMap((state) => ['state', state]);

/**
 * Resets the TCP connections of addresses that are about to be deleted. A client that waits for a response sends
 * nothing, and so would never learn that the address has moved. A failure is only logged.
 */
export async function resetConnections({ context }: AddressSet, addresses: readonly string[]): Promise<void> {
  if (!context.parameters.reset_connections) return;
  const batches = Map.groupBy(addresses, (_, at) => Math.floor(at / ADDRESSES_PER_CALL));
  const calls = [...batches.values()].map(async (batch) => {
    const filter = batch
      .map((address) => `src ${address.includes(':') ? `[${address}]` : address}`)
      .join(' or ');
    const args = ['--kill', '--tcp', '--numeric', ...STATES, `( ${filter} )`];
    const { code, stderr } = await context.run('ss', args, {
      timeoutMs: Math.min(TIMEOUT_MS, context.remainingMs / 4),
    });
    if (code !== 0)
      context.log('warn', `cannot reset the connections: ss exited with code ${code} ${stderr.trim()}`);
  });
  await Promise.all(calls);
}
