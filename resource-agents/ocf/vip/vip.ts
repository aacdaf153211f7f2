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
import {
  canonicalAddress,
  type InterfaceAddress,
  isSameFamily,
  linkProblem,
  type NetworkInterface,
  parseInterfaces,
} from '../../shared/network/network.ts';
import { heldFile, recordHeld } from '../../shared/processes/run-files.ts';
import { announceAddress, probeAddress } from './address-actions.ts';
import { ADDRESS_OPTIONS, addressArguments } from './address-options.ts';
import { forgetAdded, hostAddressSource, recordAdded, updateMarker, wasAdded } from './host-address.ts';
import {
  clearFailureWhenLinkReturns,
  NEEDS_LINK,
  recordLoss,
  stopWaitingForLink,
  takeLoss,
} from './link-loss.ts';
import {
  type AddressOnInterface,
  announce,
  announcer,
  findOtherHolder,
  rejectAddressInUse,
} from './neighbours.ts';
import {
  findPlace,
  forgetPlace,
  type Place,
  recordedPlace,
  recordPlace,
  type WantedPlace,
  withoutCarrier,
} from './place.ts';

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
type Target = AddressOnInterface & { readonly prefix: number };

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
    if (isOmitted(context)) return;
    const wanted = wantedPlace(context);
    // A start looks for the interface itself, because it may have to wait.
    if (context.operation === 'start') return;
    const find = context.meta(NEEDS_LINK) === 'true' ? usablePlace : findPlace;
    const place = find(wanted, await interfaces(context));
    if (place instanceof AgentError) throw new ArgumentError(place.message);
  },

  async monitor(context) {
    const address = addressOf(context);
    if (isOmitted(context)) return existsSync(heldFile(context.runFolder, address)) ? 'running' : 'stopped';
    const state = await addressState(context);
    if (state === 'stopped') {
      // A deleted address is about to be restored or stopped. Until then a tracker must not run its backup script.
      if ((context.intervalMs > 0 || isRestore(context)) && recordedPlace(context)) return state;
      forgetPlace(context);
    }
    // Every start and stop ends with a monitor, so trackers learn of both here.
    updateMarker(context, () => recordHeld(context.runFolder, address, state === 'running'));
    return state;
  },

  async start(context) {
    const address = addressOf(context);
    if (isRestore(context)) return restore(context);
    if (isOmitted(context)) return recordHeld(context.runFolder, address, true);
    await stopWaitingForLink(context);
    const target = await requirePlace(context);
    const { nic, prefix, isInSubnet } = target;
    if (isIP(address) === 6) await addIpv6(context, target, wasProbed(context));
    else {
      // In a move or a failover the address was the cluster's own until a moment ago, and clients are waiting for it.
      const isKnownFree = wasProbed(context) || context.meta('previous_node') !== undefined;
      if (context.parameters.collision_detection && !isKnownFree)
        await rejectAddressInUse(context, target, await interfaces(context));
      await addAddress(context, target);
    }
    await announce(context, target, context.parameters.arp_count);
    recordPlace(context, { nic, prefix, isInSubnet });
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

/** Whether the daemon runs this start only to put back an address that another program has deleted. */
function isRestore(context: Context): boolean {
  return context.meta('restore') === 'true';
}

/** Adds a deleted address again where it was. Any doubt is an error, after which the cluster recovers as usual. */
async function restore(context: Context): Promise<void> {
  const address = addressOf(context);
  const place = recordedPlace(context);
  if (place === undefined) throw new AgentError(`this resource has not added ${address} on this node`);
  const { nic, prefix } = place;
  // The network manager may still be at work. Added first, the virtual IP would become the interface's primary address.
  const problem = await poll(context, LINK_TIMEOUT_MS, (all) => {
    const now = findPlace({ address, nic, prefix }, all);
    const isAwaited = place.isInSubnet && !(now instanceof AgentError) && !now.isInSubnet;
    // A dead link is not awaited, because the address is to move at once.
    if (!isAwaited || linkOf(nic, all) instanceof AgentError) return undefined;
    return new AgentError(`${nic} no longer has an address in the subnet of ${address}`);
  });
  if (problem !== undefined) throw problem;
  const on = await poll(context, FLAP_MS, (all) => linkOf(nic, all));
  if (on instanceof AgentError) throw on;
  const target = { address, on, prefix };
  const isIpv6 = isIP(address) === 6;
  // A neighbour solicitation cannot be sent while the link-local address is tentative. The kernel then checks instead.
  const holder = await findOtherHolder(target, await interfaces(context)).catch((error: unknown) => {
    if (isIpv6) return 'unknown' as const;
    throw error;
  });
  if (holder !== undefined && holder !== 'unknown')
    throw new AgentError(`${address} is already in use by another host: ${holder}`);
  await (isIpv6 ? addIpv6(context, target, holder === undefined) : addAddress(context, target));
  await announce(context, target, context.parameters.arp_count);
  takeLoss(context);
}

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
  const waitMs = context.operation === 'monitor' ? FLAP_MS : 0;
  const link = await poll(context, waitMs, (all) => linkOf(found.on.ifname, all));
  if (link instanceof AgentError) {
    if (context.operation === 'monitor') recordLoss(context);
    throw link;
  }
  if (context.intervalMs > 0) await announceAgain(context, found.on);
  return 'running';
}

/** Whether the parameter `nodes` excludes this node. */
function isOmitted({ parameters: { nodes }, nodeName }: Context): boolean {
  if (nodes === undefined || nodeName === undefined) return false;
  return !nodes.toLowerCase().split(/\s+/).includes(nodeName.toLowerCase());
}

async function addAddress(context: Context, target: Target, flags: readonly string[] = []): Promise<void> {
  const args = [...addressArguments(target.address, target.prefix, context.parameters), ...flags];
  recordAdded(context);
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
 * Waits for the interface and its carrier, which take a moment at boot. Fails without them, so that the resource moves,
 * and does so at once if the address has just failed here.
 */
async function requirePlace(context: Context): Promise<Place & AddressOnInterface> {
  const wasLost = takeLoss(context);
  const wanted = wantedPlace(context);
  const all = await interfaces(context);
  const first = findPlace(wanted, all);
  // If no link is down, a missing interface or subnet is an error in the configuration.
  if (first instanceof AgentError && !wasLost && withoutCarrier(all).length === 0) throw first;
  const found = await poll(context, wasLost ? 0 : LINK_TIMEOUT_MS, (now) => usablePlace(wanted, now));
  if (!(found instanceof AgentError)) return found;
  await clearFailureWhenLinkReturns(context);
  throw found;
}

function usablePlace(
  wanted: WantedPlace,
  all: readonly NetworkInterface[],
): (Place & AddressOnInterface) | AgentError {
  const place = findPlace(wanted, all);
  if (place instanceof AgentError) return place;
  const on = linkOf(place.nic, all);
  return on instanceof AgentError ? on : { ...place, address: wanted.address, on };
}

/** Returns an interface if it has a carrier, and otherwise its problem. */
function linkOf(nic: string, all: readonly NetworkInterface[]): NetworkInterface | AgentError {
  const on = all.find(({ ifname }) => ifname === nic);
  if (on === undefined) return new AgentError(`interface ${nic} no longer exists`);
  const problem = linkProblem(on);
  return problem === undefined ? on : new AgentError(problem);
}

/** Examines the interfaces until the result is no error, and returns the last result. */
async function poll<T>(
  context: Context,
  timeoutMs: number,
  examine: (all: readonly NetworkInterface[]) => T | AgentError,
): Promise<T | AgentError> {
  const endMs = performance.now() + Math.min(timeoutMs, context.remainingMs);
  for (;;) {
    const isLast = performance.now() >= endMs;
    const result = examine(await interfaces(context));
    if (isLast || !(result instanceof AgentError)) return result;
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

function wantedPlace(context: Context): WantedPlace {
  const address = addressOf(context);
  const { nic, cidr_netmask: prefix } = context.parameters;
  if (prefix !== undefined && prefix > (isIP(address) === 4 ? 32 : 128))
    throw new NotConfiguredError(`parameter cidr_netmask: ${prefix} is too long for ${address}`);
  return { address, nic, prefix };
}

/** @param isKnownFree whether a probe has just found no other holder, which replaces duplicate address detection */
async function addIpv6(context: Context, target: Target, isKnownFree: boolean): Promise<void> {
  const { address, on } = target;
  await addAddress(context, target, isKnownFree ? ['nodad'] : []);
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
