import { existsSync } from 'node:fs';
import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import {
  type AgentContext,
  AgentError,
  ArgumentError,
  defineAgent,
  NotConfiguredError,
  NotInstalledError,
  PermissionError,
  parameter,
} from '@holdfast/agent-sdk';
import { heldFile, recordHeld } from '../tracker/run-files.ts';
import { announceAddress, probeAddress } from './address-actions.ts';
import { ADDRESS_OPTIONS, addressArguments } from './address-options.ts';
import { forgetAdded, hostAddressSource, recordAdded, updateMarker, wasAdded } from './host-address.ts';
import { clearFailureWhenLinkReturns, recordLoss, stopWaitingForLink, takeLoss } from './link-loss.ts';
import { type AddressOnInterface, announce, announcer, rejectAddressInUse } from './neighbours.ts';
import {
  canonicalAddress,
  type InterfaceAddress,
  isInNetwork,
  isSameFamily,
  linkProblem,
  type NetworkInterface,
  parseInterfaces,
} from './network.ts';

const PARAMETERS = {
  ip: parameter.string({
    text: 'IPv4 or IPv6 address',
    longText: 'The virtual IP to add to an interface of this node.',
    required: true,
    uniqueGroup: 'ip',
  }),
  cidr_netmask: parameter.integer({
    text: 'Prefix length',
    longText:
      "Length of the network prefix. Default: the prefix length of the interface's subnet that contains the address.",
    min: 0,
    max: 128,
  }),
  nic: parameter.string({
    text: 'Interface',
    longText: 'Name of the interface. Default: the interface that has an address in the same subnet.',
  }),
  ...ADDRESS_OPTIONS,
  nodes: parameter.string({
    text: 'Nodes that add the address',
    longText:
      'Space-separated names of the nodes that add the address. On any other node the resource starts without it, ' +
      'so that the rest of its group can run there. Default: all nodes.',
  }),
  arp_count: parameter.integer({
    text: 'Number of gratuitous ARP announcements',
    longText:
      'Number of gratuitous ARP announcements at start: one immediately, then one per second. Increase it on ' +
      'networks with packet loss; 0 disables announcements.',
    default: 5,
    min: 0,
    max: 100,
  }),
  arp_count_refresh: parameter.integer({
    text: 'Announcements per monitor',
    longText:
      'Number of announcements sent by each monitor, so that neighbours relearn the address after a network ' +
      'partition heals or a switch forgets it. 0 disables them, and so does arp_count=0.',
    default: 1,
    min: 0,
    max: 100,
  }),
  collision_detection: parameter.boolean({
    text: 'Detect address conflicts',
    longText:
      'Before the start, check whether another host responds on the address, which takes 0.15 seconds. The start ' +
      'fails if a host still responds after 3 seconds. If disabled, an IPv4 address is added without this check.',
    default: true,
  }),
};

type Context = AgentContext<typeof PARAMETERS>;

/** Timeout of duplicate address detection, which takes the kernel about a second by default. */
const DAD_TIMEOUT_MS = 8000;
const LINK_TIMEOUT_MS = 5000;
/** A link that returns within this time has not failed. Moving the address would interrupt clients for longer. */
const FLAP_MS = 100;

/**
 * Each action's latest listing of the interfaces, until the action changes an address or waits for a change. A start
 * needs the listing four times before it adds the address, and each run of `ip` adds to the outage.
 */
const listings = new WeakMap<Context, readonly NetworkInterface[]>();

/** Resource agent that adds a virtual IP to an interface and announces it to the neighbours. */
export const vip = defineAgent({
  name: 'vip',
  version: '1.0',
  shortText: 'Virtual IP address',
  longText:
    'Adds an IPv4 or IPv6 address to an interface and announces it with gratuitous ARP or unsolicited neighbour ' +
    'advertisements. Requires Linux, the ip command and the capabilities CAP_NET_ADMIN and CAP_NET_RAW.',
  parameters: PARAMETERS,
  hosted: true,
  prestarted: true,
  actions: { 'probe-address': probeAddress, announce: announceAddress },
  times: {
    start: { timeoutMs: 20_000 },
    stop: { timeoutMs: 20_000 },
    monitor: { timeoutMs: 20_000, intervalMs: 10_000 },
  },

  async validate(context) {
    addressArguments(addressOf(context), 0, context.parameters);
    if (!isOmitted(context)) resolveInterface(context, await interfaces(context));
  },

  async monitor(context) {
    const address = addressOf(context);
    if (isOmitted(context)) return existsSync(heldFile(context.runFolder, address)) ? 'running' : 'stopped';
    const state = await addressState(context);
    // Every start and stop ends with a monitor, so trackers learn of both here.
    updateMarker(context, () => recordHeld(context.runFolder, address, state === 'running'));
    return state;
  },

  async start(context) {
    const address = addressOf(context);
    if (isOmitted(context)) return recordHeld(context.runFolder, address, true);
    await stopWaitingForLink(context);
    const { nic, prefix } = resolveInterface(context, await interfaces(context));
    const target = { address, on: await requireLink(context, nic), prefix };
    if (isIP(address) === 6) await addIpv6(context, target);
    else {
      // In a move or a failover the address was the cluster's own until a moment ago, and clients are waiting for it.
      const isKnownFree = wasProbed(context) || context.meta('previous_node') !== undefined;
      if (context.parameters.collision_detection && !isKnownFree)
        await rejectAddressInUse(context, target, await interfaces(context));
      recordAdded(context);
      await addAddress(context, target);
    }
    await announce(context, target, context.parameters.arp_count);
    context.log('info', `added ${address}/${prefix} to ${nic}`);
  },

  async stop(context) {
    if (isOmitted(context)) return recordHeld(context.runFolder, addressOf(context), false);
    // Kill the announcer first, or it could direct neighbours back to this node after the address has moved.
    if (announcer(context).find()) await announcer(context).stop({ signal: 'SIGKILL', graceMs: 0 });
    listings.delete(context);
    const all = await interfaces(context);
    const found = findAddress(context, all);
    if (found === undefined) return;
    try {
      await ip(context, deletion(found));
      // The kernel has confirmed the removal, and the next node is waiting. Other entries for the address stay listed.
      listings.set(
        context,
        all.map((on) => without(on, found.address)),
      );
    } catch (error) {
      // Ignore a failure if the address is gone: a concurrent stop under the resource's old name may have removed it.
      if (findAddress(context, await interfaces(context)) !== undefined) throw error;
    }
  },
});

async function addressState(context: Context): Promise<'running' | 'stopped'> {
  const found = findAddress(context, await interfaces(context));
  if (found === undefined) {
    if (context.intervalMs > 0) recordLoss(context);
    forgetAdded(context);
    return 'stopped';
  }
  if (context.operation === 'stop' && isHostAddress(context, found.address)) return 'stopped';
  if (found.address.dadfailed)
    throw new AgentError(`${context.parameters.ip} is already in use by another host`);
  const link = await waitForLink(context, found.on.ifname, context.operation === 'monitor' ? FLAP_MS : 0);
  if (typeof link === 'string') {
    if (context.operation === 'monitor') recordLoss(context);
    throw new AgentError(link);
  }
  if (context.intervalMs > 0) await announceAgain(context, found.on);
  return 'running';
}

/** Whether the parameter `nodes` excludes this node. */
function isOmitted({ parameters: { nodes }, nodeName }: Context): boolean {
  if (nodes === undefined || nodeName === undefined) return false;
  return !nodes.toLowerCase().split(/\s+/).includes(nodeName.toLowerCase());
}

async function addAddress(context: Context, target: AddressOnInterface & { prefix: number }): Promise<void> {
  const args = addressArguments(target.address, target.prefix, context.parameters);
  if (isIP(target.address) === 6 && wasProbed(context)) args.push('nodad');
  await ip(context, ['address', 'add', ...args, 'dev', target.on.ifname]);
}

/** Returns the arguments of `ip` that remove an address. The kernel matches an address together with its peer. */
function deletion({ on, address }: { on: NetworkInterface; address: InterfaceAddress }): string[] {
  const { local, address: peer, prefixlen } = address;
  const which = peer === undefined ? [`${local}/${prefixlen}`] : [local, 'peer', `${peer}/${prefixlen}`];
  return ['address', 'del', ...which, 'dev', on.ifname];
}

function without(on: NetworkInterface, address: InterfaceAddress): NetworkInterface {
  return { ...on, addr_info: on.addr_info.filter((each) => each !== address) };
}

async function announceAgain(context: Context, on: NetworkInterface): Promise<void> {
  const { arp_count: count, arp_count_refresh: again } = context.parameters;
  await announce(context, { address: addressOf(context), on }, Math.min(count, again));
}

/** Whether the daemon has just run `probe-address` and found no other holder. */
function wasProbed(context: Context): boolean {
  return context.meta('guarantee') === 'availability' && context.meta('address_probed') === 'true';
}

/** Whether the address is the host's own. A stop keeps such an address, which may be the only way to the host. */
function isHostAddress(context: Context, address: InterfaceAddress): boolean {
  const owner = hostAddressSource(context, address);
  if (owner === undefined) return false;
  context.log(
    'error',
    `not removing ${address.local} because it is this node's own address (${owner}): configure the resource with ` +
      'an unused address',
  );
  return true;
}

/**
 * Waits for a carrier, which takes a moment at boot. Fails without one, so that the resource moves, and does so at once
 * if the address has just failed here.
 */
async function requireLink(context: Context, nic: string): Promise<NetworkInterface> {
  const link = await waitForLink(context, nic, takeLoss(context) ? 0 : LINK_TIMEOUT_MS);
  if (typeof link !== 'string') return link;
  await clearFailureWhenLinkReturns(context, nic);
  throw new AgentError(link);
}

/** Returns the interface as soon as it has a carrier, or its problem after the timeout. */
async function waitForLink(
  context: Context,
  nic: string,
  timeoutMs: number,
): Promise<NetworkInterface | string> {
  const endMs = performance.now() + Math.min(timeoutMs, context.remainingMs);
  for (;;) {
    const isLast = performance.now() >= endMs;
    const on = (await interfaces(context)).find(({ ifname }) => ifname === nic);
    const link = on === undefined ? `interface ${nic} no longer exists` : (linkProblem(on) ?? on);
    if (isLast || typeof link !== 'string') return link;
    await sleep(Math.max(0, Math.min(FLAP_MS, endMs - performance.now() + 1)));
    listings.delete(context);
  }
}

function addressOf(context: Context): string {
  const address = canonicalAddress(context.parameters.ip);
  if (address === undefined) throw new NotConfiguredError(`"${context.parameters.ip}" is not an IP address`);
  return address;
}

async function ip(context: Context, args: readonly string[]): Promise<string> {
  listings.delete(context);
  const result = await context.run('ip', args);
  if (result.code === 0) return result.stdout;
  const errorOutput = result.stderr.trim();
  if (result.code === 127) {
    // The cluster takes a probe's "not installed" for "stopped".
    const message = 'the ip command is not installed';
    throw mayHoldAddress(context) ? new AgentError(message) : new NotInstalledError(message);
  }
  if (/Operation not permitted/.test(errorOutput))
    throw new PermissionError(`ip ${args.join(' ')}: ${errorOutput}`);
  throw new AgentError(`ip ${args.join(' ')}: ${errorOutput}`);
}

/** Looks for the address without `ip`. Node.js omits interfaces that have no carrier, so the marker counts too. */
function mayHoldAddress(context: Context): boolean {
  const all = Object.values(networkInterfaces()).flatMap((each) => each ?? []);
  return wasAdded(context) || all.some(({ address }) => canonicalAddress(address) === addressOf(context));
}

async function interfaces(context: Context): Promise<readonly NetworkInterface[]> {
  const all = listings.get(context) ?? parseInterfaces(await ip(context, ['-json', 'address', 'show']));
  listings.set(context, all);
  return all;
}

function findAddress(
  context: Context,
  all: readonly NetworkInterface[],
): { on: NetworkInterface; address: InterfaceAddress } | undefined {
  const wanted = addressOf(context);
  const { nic } = context.parameters;
  for (const on of all) {
    if (nic !== undefined && on.ifname !== nic) continue;
    const address = on.addr_info.find(
      ({ local }) => isSameFamily(local, wanted) && canonicalAddress(local) === wanted,
    );
    if (address !== undefined) return { on, address };
  }
  return undefined;
}

/** Returns the interface and prefix length: as configured, or else those of the address's subnet. */
function resolveInterface(
  context: Context,
  all: readonly NetworkInterface[],
): { nic: string; prefix: number } {
  const address = addressOf(context);
  const { nic, cidr_netmask: prefix } = context.parameters;
  const longest = isIP(address) === 4 ? 32 : 128;
  if (prefix !== undefined && prefix > longest) {
    throw new NotConfiguredError(`parameter cidr_netmask: ${prefix} is too long for ${address}`);
  }
  if (nic !== undefined && !all.some((each) => each.ifname === nic)) {
    throw new ArgumentError(`interface ${nic} does not exist on this node`);
  }
  for (const each of all) {
    if (nic !== undefined && each.ifname !== nic) continue;
    const network = each.addr_info.find((own) => own.local !== address && isInNetwork(address, own));
    if (network !== undefined) return { nic: each.ifname, prefix: prefix ?? network.prefixlen };
  }
  if (nic === undefined) {
    throw new ArgumentError(
      `no interface on this node is in the subnet of ${address}: set the parameter nic`,
    );
  }
  return { nic, prefix: prefix ?? longest };
}

async function addIpv6(context: Context, target: AddressOnInterface & { prefix: number }): Promise<void> {
  const { address, on } = target;
  recordAdded(context);
  await addAddress(context, target);
  let failed = false;
  const settled = await context.waitUntil(
    async () => {
      const own = findAddress(context, await interfaces(context))?.address;
      listings.delete(context);
      failed = own === undefined || own.dadfailed === true;
      return failed || own?.tentative !== true;
    },
    Math.min(DAD_TIMEOUT_MS, context.remainingMs),
  );
  if (settled && !failed) return;
  const added = findAddress(context, await interfaces(context));
  if (added !== undefined) await context.run('ip', deletion(added));
  throw new AgentError(
    failed ? `${address} is already in use by another host` : `${address} is still tentative on ${on.ifname}`,
  );
}
