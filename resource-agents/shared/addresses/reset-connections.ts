import { runIpBatch } from '../network/ip-batch.ts';
import { listAddresses } from '../network/kernel-addresses.ts';
import type { AddressSet } from './address-set.ts';
import { addressFinder, type FoundAddress } from './host-interfaces.ts';

/** The kernel limits the size of a filter. */
const ADDRESSES_PER_CALL = 100;
const TIMEOUT_MS = 2000;
/** The states in which a client may be waiting. A listening socket must stay, because its server may keep running. */
const STATES = ['established', 'close-wait', 'fin-wait-1'].flatMap((state) => ['state', state]);

/**
 * Resets the TCP connections of addresses, and then has the addresses deleted. A client that waits for a response sends
 * nothing, and so would never learn that its address has moved.
 *
 * The kernel sends a reset only from an address that it has, and the client may reconnect at once. The local routes go
 * first, because without them the host still sends from the addresses, but accepts nothing for them.
 */
export async function withoutConnections(
  { context }: AddressSet,
  leaving: readonly FoundAddress[],
  remove: () => Promise<void>,
): Promise<void> {
  if (!context.parameters.reset_connections || leaving.length === 0) return remove();
  const changeRoutes = async (verb: 'del' | 'add', some: readonly FoundAddress[]) => {
    const commands = some.map(({ address, on }) => [
      'route',
      verb,
      'local',
      address,
      'dev',
      on.ifname,
      'table',
      'local',
      'proto',
      'kernel',
      // Without a source, the kernel would not delete the route with its address.
      ...(verb === 'add' && !address.includes(':') ? ['src', address] : []),
    ]);
    const failure = await runIpBatch(context, commands, {
      isDone: /No such process|File exists|Cannot find device/,
    });
    if (failure)
      context.log('warn', `cannot ${verb === 'del' ? 'delete' : 'restore'} a local route: ${failure.stderr}`);
  };
  await changeRoutes('del', leaving);
  try {
    await resetConnections(
      context,
      leaving.map(({ address }) => address),
    );
    await remove();
  } catch (error) {
    // An address that stays must keep working.
    const find = addressFinder(await listAddresses(context).catch(() => leaving.map(({ on }) => on)));
    await changeRoutes(
      'add',
      leaving.filter(({ address }) => find({ address })),
    );
    throw error;
  }
}

/** A failure is only logged. */
export async function resetConnections(
  context: AddressSet['context'],
  addresses: readonly string[],
): Promise<void> {
  const batches = Map.groupBy(addresses, (_, at) => Math.floor(at / ADDRESSES_PER_CALL));
  const calls = [...batches.values()].map(async (batch) => {
    const problem = await resetBatch(context, batch);
    if (problem) context.log('warn', `cannot reset the connections: ${problem}`);
  });
  await Promise.all(calls);
}

/** Returns why connections remain, or undefined if none does. */
async function resetBatch(
  context: AddressSet['context'],
  addresses: readonly string[],
): Promise<string | undefined> {
  const filter = addresses.map((each) => `src ${each.includes(':') ? `[${each}]` : each}`).join(' or ');
  const ss = (...flags: string[]) =>
    context.run('ss', [...flags, '--no-header', '--tcp', '--numeric', ...STATES, `( ${filter} )`], {
      timeoutMs: Math.min(TIMEOUT_MS, context.remainingMs / 4),
    });
  const before = await ss();
  if (before.code === 0 && before.stdout === '') return undefined;
  const { code, stdout, stderr } = await ss('--kill');
  if (code !== 0 || stderr !== '') return `ss exited with code ${code} ${stderr.trim()}`;
  // ss lists what it has closed. If the kernel cannot close sockets, it lists nothing, and reports no error.
  if (stdout !== '') return undefined;
  const remaining = new Set(endpointsIn((await ss()).stdout));
  if (!endpointsIn(before.stdout).some((each) => remaining.has(each))) return undefined;
  return 'the kernel has left them open; it needs CONFIG_INET_DIAG_DESTROY';
}

/** Returns the local and remote address of each connection, which follow its state and the lengths of its queues. */
function endpointsIn(listing: string): string[] {
  return [...listing.matchAll(/^\S+ +\d+ +\d+ +(\S+) +(\S+)/gm)].map(([, local, peer]) => `${local} ${peer}`);
}
