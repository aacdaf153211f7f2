import { existsSync } from 'node:fs';
import { type AgentContext, defineAgent, NotConfiguredError, parameter } from '@holdfast/agent-sdk';
import { type VirtualIp, virtualIpProblem } from '@holdfast/model';
import { announceAddresses, probeAddresses } from '../../shared/addresses/address-actions.ts';
import { type AddressSet, neighbourParameters } from '../../shared/addresses/address-set.ts';
import { handOverSet, takeOverSet } from '../../shared/addresses/migrate-set.ts';
import { monitorSet } from '../../shared/addresses/monitor-set.ts';
import { startSet, validateSet } from '../../shared/addresses/start-set.ts';
import { stopSet } from '../../shared/addresses/stop-set.ts';
import { canonicalAddress } from '../../shared/network/network.ts';
import { heldFile, recordHeld } from '../../shared/processes/run-files.ts';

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
  label: parameter.string({
    text: 'Label of an IPv4 address',
    longText: 'Label of an IPv4 address, such as eth0:1. It starts with the name of the interface.',
  }),
  broadcast: parameter.string({
    text: 'Broadcast address',
    longText: 'Broadcast address for IPv4: an address, + or - to set or clear the host bits, or none.',
    default: '+',
  }),
  scope: parameter.string({ text: 'Scope of an IPv4 address: global, site, link or host' }),
  peer: parameter.string({ text: 'Address of the other end of a point-to-point link' }),
  noprefixroute: parameter.boolean({
    text: 'Do not add a route to the subnet of the address',
    default: false,
  }),
  preferred_lft: parameter.string({
    text: 'Preferred lifetime of an IPv6 address',
    longText:
      'Seconds for which the node may choose an IPv6 address as the source of its own connections, or forever. ' +
      'Such connections break when the address moves.',
    default: '0',
  }),
  nodes: parameter.string({
    text: 'Nodes that add the address',
    longText:
      'Space-separated names of the nodes that add the address. On any other node the resource starts without it, ' +
      'so that the rest of its group can run there. Default: all nodes.',
  }),
  ...neighbourParameters({ reloadable: false }),
};

type Context = AgentContext<typeof PARAMETERS>;

/** Resource agent that adds a virtual IP to an interface and announces it to the neighbours. */
export const vip = defineAgent({
  name: 'vip',
  version: '1.0',
  shortText: 'Virtual IP address',
  longText:
    'Adds an IPv4 or IPv6 address to an interface and announces it with gratuitous ARP or unsolicited neighbour ' +
    'advertisements. Requires Linux, the ip command and the capabilities CAP_NET_ADMIN and CAP_NET_RAW.',
  parameters: PARAMETERS,
  resident: true,
  actions: {
    'probe-address': (context) => probeAddresses(context, [foreignAddress(context)]),
    announce: (context) => announceAddresses(context, [foreignAddress(context)]),
  },
  times: {
    start: { timeoutMs: 20_000 },
    stop: { timeoutMs: 20_000 },
    monitor: { timeoutMs: 20_000, intervalMs: 10_000 },
  },

  async validate(context) {
    const { option, problem } = virtualIpProblem(virtualIpOf(context)) ?? {};
    if (problem !== undefined) throw new NotConfiguredError(`parameter ${option}: ${problem}`);
    if (!isOmitted(context)) await validateSet(setOf(context));
  },

  async monitor(context) {
    const set = setOf(context);
    if (!isOmitted(context)) return monitorSet(set);
    return existsSync(heldFile(context.runFolder, set.heldName)) ? 'running' : 'stopped';
  },

  async start(context) {
    const set = setOf(context);
    return isOmitted(context) ? recordHeld(context.runFolder, set.heldName, true) : startSet(set);
  },

  async migrateFrom(context) {
    const set = setOf(context);
    return isOmitted(context) ? recordHeld(context.runFolder, set.heldName, true) : takeOverSet(set);
  },

  async migrateTo(context) {
    if (!isOmitted(context)) await handOverSet(setOf(context));
  },

  async stop(context) {
    const set = setOf(context);
    return isOmitted(context) ? recordHeld(context.runFolder, set.heldName, false) : stopSet(set);
  },
});

/** A virtual IP is a set of one address. */
function setOf(context: Context): AddressSet {
  const ip = virtualIpOf(context);
  const filePrefix = `vip-${context.instance}`;
  // An address that the resource had under earlier parameters is not its own any more.
  const recordName = `${filePrefix}-${ip.address}`;
  return { context, addresses: [ip], routing: [], heldName: ip.address, filePrefix, recordName };
}

function virtualIpOf({ parameters }: Context): VirtualIp {
  const { ip, cidr_netmask: prefix, preferred_lft: preferredLifetime } = parameters;
  const { nic, label, broadcast, scope, peer, noprefixroute } = parameters;
  const address = canonicalAddress(ip);
  if (address === undefined) throw new NotConfiguredError(`"${ip}" is not an IP address`);
  return { address, prefix, nic, label, broadcast, scope, peer, noprefixroute, preferredLifetime };
}

/** Reads parameters that may be those of another agent, such as `ip=10.0.0.1/24 nic=eth0:1`. */
function foreignAddress({ environment }: AgentContext): VirtualIp {
  const { OCF_RESKEY_ip: ip = '', OCF_RESKEY_nic: nic = '' } = environment;
  const address = canonicalAddress(ip.trim().replace(/[/%].*/, ''));
  if (address === undefined) throw new NotConfiguredError(`"${ip}" is not an IP address`);
  return { address, nic: nic.trim().replace(/:.*/, '') || undefined };
}

/** Whether the parameter `nodes` excludes this node. */
function isOmitted({ parameters: { nodes }, nodeName }: Context): boolean {
  if (nodes === undefined || nodeName === undefined) return false;
  return !nodes.toLowerCase().split(/\s+/).includes(nodeName.toLowerCase());
}
