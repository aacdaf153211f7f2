import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { type AgentContext, AgentError, parameter, SupervisedProcess } from '@holdfast/agent-sdk';
import { addressBytes, type NetworkInterface } from '../../shared/network/network.ts';
import { hasNeighbours, type NeighbourProtocol, withProtocol } from './neighbour-protocols.ts';

export interface AddressOnInterface {
  readonly address: string;
  readonly on: NetworkInterface;
}

/** The first argument of the agent's program that makes it repeat an announcement. The second is the count. */
export const REPEAT_ARGUMENT = 'repeat-announcement';

/** Requests of one probe, and the time that each is given. On the same network a reply takes a few milliseconds. */
const REQUESTS = 3;
const REQUEST_MS = 50;
const POLL_MS = 10;
/** Time to wait for another host to release the address. A node that was just fenced may still reply. */
const RELEASE_WAIT_MS = 3000;

/** Returns the background process that announces a resource's address. Only one runs at a time. */
export function announcer(context: AgentContext): SupervisedProcess {
  return new SupervisedProcess({ pidFile: join(context.runFolder, `vip-${context.instance}-announcer.pid`) });
}

/** Sends one gratuitous ARP request or unsolicited neighbour advertisement. @throws AgentError */
export async function announceOnce(target: AddressOnInterface): Promise<void> {
  if (hasNeighbours(target.on)) await withProtocol(target, (protocol) => protocol.announce(target.address));
}

/** Announces the address at once, and then once per second in the background. A failure is only logged. */
export async function announce(
  context: AgentContext,
  target: AddressOnInterface,
  times: number,
): Promise<void> {
  if (times === 0 || !hasNeighbours(target.on)) return;
  const isStart = context.operation === 'start';
  try {
    await announceOnce(target);
    // A start does not look for an earlier announcer: the search reads every process.
    if (times === 1 || (!isStart && announcer(context).find() !== undefined)) return;
    // The shell waits, so that the startup of Node.js does not compete with the rest of a failover.
    const program = [process.execPath, process.argv[1] ?? '', REPEAT_ARGUMENT, String(times - 1)];
    await announcer(context).start({
      command: '/bin/sh',
      args: ['-c', 'sleep 1; exec "$@"', 'sh', ...program],
      env: { ...context.environment, OCF_RESKEY_nic: target.on.ifname },
      logFile: '/dev/null',
    });
  } catch (error) {
    // Warn only at start, or monitors would log this every few seconds.
    context.log(isStart ? 'warn' : 'debug', `cannot announce ${target.address}: ${(error as Error).message}`);
  }
}

/**
 * Returns the hardware address of another host that has the address, or undefined if none answers. A proxy ARP router
 * does not count. @throws AgentError if this host cannot ask
 */
export async function findOtherHolder(
  target: AddressOnInterface,
  interfaces: readonly NetworkInterface[],
): Promise<string | undefined> {
  const { address, on } = target;
  if (!hasNeighbours(on)) return undefined;
  // With several interfaces on one network, this host answers its own requests.
  const ignored = new Set(interfaces.map((each) => each.address));
  const own = on.addr_info.find(({ local }) => !local.includes(':') && local !== address)?.local;
  const control = address.includes(':') ? undefined : own;
  return withProtocol(target, async (protocol) => {
    const candidates = new Set<string>();
    for (let request = 0; request < REQUESTS; request++) {
      protocol.ask(address);
      // A host that also answers for this host's own address is a proxy.
      const isChecking = control !== undefined && candidates.size > 0;
      if (isChecking) protocol.ask(control);
      const checked = control === undefined ? candidates : new Set(candidates);
      await listen(protocol, (has, hardware) => {
        if (control !== undefined && has(control)) ignored.add(hardware);
        if (!has(address) || ignored.has(hardware) || candidates.has(hardware)) return false;
        candidates.add(hardware);
        return !isChecking;
      });
      const holder = [...(request === REQUESTS - 1 ? candidates : checked)].find(
        (each) => !ignored.has(each),
      );
      if (holder !== undefined) return holder;
    }
    return undefined;
  });
}

/** Passes on answers for the time of one request, or until `onAnswer` returns true. */
async function listen(
  protocol: NeighbourProtocol,
  onAnswer: (has: (address: string) => boolean, hardware: string) => boolean,
): Promise<void> {
  const endMs = performance.now() + REQUEST_MS;
  for (let isDone = false; !isDone && performance.now() < endMs; ) {
    await sleep(Math.min(POLL_MS, endMs - performance.now() + 1));
    for (const { address, hardware } of protocol.answers())
      isDone = onAnswer((wanted) => address.equals(addressBytes(wanted)), hardware) || isDone;
  }
}

/**
 * Fails if another host has the address and does not release it in time, except under `unsafe-recovery`. Succeeds with
 * a warning if this host cannot ask. @throws AgentError
 */
export async function rejectAddressInUse(
  context: AgentContext,
  target: AddressOnInterface,
  interfaces: readonly NetworkInterface[],
): Promise<void> {
  let holder: string | undefined;
  let mayStay: boolean | undefined;
  const isFree = await context.waitUntil(
    async () => {
      holder = await findOtherHolder(target, interfaces).catch((error: Error) => {
        context.log('warn', `cannot check whether ${target.address} is in use: ${error.message}`);
        return undefined;
      });
      if (holder === undefined) return true;
      mayStay ??= await isUnsafe(context, target.address);
      return mayStay;
    },
    Math.min(RELEASE_WAIT_MS, context.remainingMs),
  );
  if (isFree || holder === undefined) return;
  const host = await describeHost(context, target, holder);
  throw new AgentError(`${target.address} is already in use by another host: ${host}`);
}

/** Returns true if `unsafe-recovery` allows taking the address from a lost node that may still have it. */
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

/** Describes a host by its MAC address and any other addresses it has in the neighbour cache. */
async function describeHost(
  context: AgentContext,
  { address, on }: AddressOnInterface,
  hardware: string,
): Promise<string> {
  const { code, stdout } = await context.run('ip', ['-json', 'neigh', 'show', 'dev', on.ifname]);
  const known = code === 0 ? (JSON.parse(stdout || '[]') as { dst?: string; lladdr?: string }[]) : [];
  const others = known
    .filter(({ dst, lladdr }) => lladdr?.toLowerCase() === hardware && dst !== address)
    .flatMap(({ dst }) => dst ?? []);
  return [hardware, ...others.slice(0, 3)].join(', ');
}
