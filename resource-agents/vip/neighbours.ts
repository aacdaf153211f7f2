import { isIP } from 'node:net';
import { join } from 'node:path';
import { type AgentContext, parameter, SupervisedProcess } from '@holdfast/agent-sdk';
import type { NetworkInterface } from './network.ts';

/** An address on an interface. */
export interface AddressOnInterface {
  readonly address: string;
  readonly nic: string;
}

/** Time that a start waits for an ARP reply. On the same network a reply takes a few milliseconds. */
const PROBE_MS = 150;
/** Allowance for starting `arping` on a busy host, as a multiple of the previous command's run time. */
const STARTUP_FACTOR = 4;
/** Time to wait for another host to release the address. A node that was just fenced may still reply. */
const RELEASE_WAIT_MS = 3000;
const DIRECTORY = '/usr/libexec/heartbeat';

/** Returns the background process that announces a resource's address. Only one runs at a time. */
export function announcer(context: AgentContext): SupervisedProcess {
  return new SupervisedProcess({ pidFile: join(context.runFolder, `vip-${context.instance}-announcer.pid`) });
}

/** Announces the address `times` times in the background, unless an earlier announcement is still running. */
export async function announce(
  context: AgentContext,
  { address, nic }: AddressOnInterface,
  times: number,
): Promise<void> {
  const background = announcer(context);
  // A start does not look for an earlier announcement: the search reads every process, while clients are waiting.
  if (times === 0 || (context.operation !== 'start' && background.find() !== undefined)) return;
  const count = String(times);
  const tools =
    isIP(address) === 6
      ? [{ command: `${DIRECTORY}/send_ua`, args: ['-i', '200', '-c', count, address, '64', nic] }]
      : [
          { command: 'arping', args: ['-U', '-q', '-c', count, '-I', nic, address] },
          // Fall back to the tool from Debian's resource-agents package.
          {
            command: `${DIRECTORY}/send_arp`,
            args: ['-i', '200', '-r', count, nic, address, 'auto', 'not_used', 'not_used'],
          },
        ];
  for (const { command, args } of tools) {
    try {
      await background.start({ command, args, env: context.environment, logFile: '/dev/null' });
      return;
    } catch (error) {
      context.log('debug', (error as Error).message);
    }
  }
  // No warning for IPv6: the kernel announced the address when it was added, and neighbours re-resolve it.
  if (isIP(address) === 4)
    context.log(
      // Warn only at start, or monitors would log this every few seconds.
      context.operation === 'start' ? 'warn' : 'debug',
      'cannot send gratuitous ARP: neither arping nor send_arp can be run',
    );
}

/** The facts about the local host that are needed to detect an address conflict. */
export interface LocalHost {
  readonly interfaces: readonly NetworkInterface[];
  /** How long a small command currently takes to run on this host, in milliseconds. */
  readonly programMs: number;
}

/**
 * Probes for another host that uses an IPv4 address (RFC 5227). Returns undefined if there is none or probing is
 * impossible. Ignores a host that releases the address in time, a proxy ARP router, and any host under
 * `unsafe-recovery`.
 */
export async function findOtherHolder(
  context: AgentContext,
  target: AddressOnInterface,
  { interfaces, programMs }: LocalHost,
): Promise<string | undefined> {
  const timeoutMs = PROBE_MS + STARTUP_FACTOR * programMs;
  const isOwn = (hardware: string) => interfaces.some((each) => each.address?.toLowerCase() === hardware);
  const here = interfaces.find(({ ifname }) => ifname === target.nic)?.addr_info ?? [];
  const ownAddress = here.find(({ local }) => isIP(local) === 4)?.local;
  let holder: string | undefined;
  let mayStay: boolean | undefined;
  const isFree = await context.waitUntil(
    async () => {
      holder = await arpProbe(context, target, timeoutMs);
      if (holder === undefined || isOwn(holder)) return true;
      // A host that also replies for one of this host's own addresses is a proxy ARP router, and no conflict.
      mayStay ??=
        (ownAddress !== undefined &&
          (await arpProbe(context, { ...target, address: ownAddress }, timeoutMs)) === holder) ||
        (await isUnsafe(context, target.address));
      return mayStay;
    },
    Math.min(RELEASE_WAIT_MS, context.remainingMs),
  );
  return isFree || holder === undefined ? undefined : await describeHost(context, target, holder);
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

async function arpProbe(
  context: AgentContext,
  { address, nic }: AddressOnInterface,
  timeoutMs: number,
): Promise<string | undefined> {
  const args = ['-D', '-c', '1', '-w', '1', '-I', nic, address];
  const { stdout } = await context.run('arping', args, { timeoutMs });
  return /reply from \S+ \[([\da-f:]+)\]/i.exec(stdout)?.[1]?.toLowerCase();
}

/** Describes a host by its MAC address and any other addresses it has in the neighbour cache. */
async function describeHost(
  context: AgentContext,
  { address, nic }: AddressOnInterface,
  hardware: string,
): Promise<string> {
  const { code, stdout } = await context.run('ip', ['-json', 'neigh', 'show', 'dev', nic]);
  const known = code === 0 ? (JSON.parse(stdout || '[]') as { dst?: string; lladdr?: string }[]) : [];
  const others = known
    .filter(({ dst, lladdr }) => lladdr?.toLowerCase() === hardware && dst !== address)
    .flatMap(({ dst }) => dst ?? []);
  return [hardware, ...others.slice(0, 3)].join(', ');
}
