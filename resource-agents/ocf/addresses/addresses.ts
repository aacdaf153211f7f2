import { type AgentContext, defineAgent, NotConfiguredError, parameter } from '@holdfast/agent-sdk';
import { parseAddressList, type VirtualIp } from '@holdfast/model';
import { announceAddresses, probeAddresses } from '../../shared/addresses/address-actions.ts';
import { type AddressSet, neighbourParameters } from '../../shared/addresses/address-set.ts';
import { handOverSet, takeOverSet } from '../../shared/addresses/migrate-set.ts';
import { monitorSet } from '../../shared/addresses/monitor-set.ts';
import { reloadSet, startSet, validateSet } from '../../shared/addresses/start-set.ts';
import { stopSet } from '../../shared/addresses/stop-set.ts';
import { parseRouting, routingParameters } from '../../shared/network/routing.ts';

const PARAMETERS = {
  addresses: parameter.string({
    text: 'IPv4 and IPv6 addresses',
    longText:
      'Semicolon-separated entries of the form ADDRESS[/LENGTH] [dev INTERFACE], optionally with label, brd, scope, ' +
      'peer, preferred_lft and noprefixroute as for ip address add.',
    default: '',
    reloadable: true,
  }),
  nic: parameter.string({
    text: 'Interface of the addresses without dev',
    longText:
      'Interface of the addresses without dev. Default: the one that has an address in the same subnet.',
    reloadable: true,
  }),
  ...routingParameters({ reloadable: true }),
  name: parameter.string({
    text: 'Name by which trackers refer to this set',
    longText: 'Name by which trackers refer to this set. Default: the id of the resource.',
    uniqueGroup: 'name',
  }),
  ...neighbourParameters({ reloadable: true }),
};

type Context = AgentContext<typeof PARAMETERS>;

/** An action needs its set up to four times, and parsing hundreds of addresses takes milliseconds of a failover. */
const sets = new WeakMap<Context, AddressSet>();

/** Resource agent that adds a set of virtual IPs and their routes in one step. */
export const addresses = defineAgent({
  name: 'addresses',
  version: '1.0',
  shortText: 'Set of virtual IP addresses and routes',
  longText:
    'Adds IPv4 and IPv6 addresses on any number of interfaces together with routes and routing rules, and announces ' +
    'them to the neighbours. A change of the set leaves the other addresses in place. Requires Linux, the ip command ' +
    'and the capabilities CAP_NET_ADMIN and CAP_NET_RAW.',
  parameters: PARAMETERS,
  resident: true,
  actions: {
    'probe-address': (context) => probeAddresses(context, addressesOf(context)),
    announce: (context) => announceAddresses(context, addressesOf(context)),
  },
  times: {
    start: { timeoutMs: 20_000 },
    stop: { timeoutMs: 20_000 },
    monitor: { timeoutMs: 20_000, intervalMs: 10_000 },
  },
  validate: async (context) => validateSet(setOf(context)),
  monitor: async (context) => monitorSet(setOf(context)),
  start: async (context) => startSet(setOf(context)),
  stop: async (context) => stopSet(setOf(context)),
  migrateTo: async (context) => handOverSet(setOf(context)),
  migrateFrom: async (context) => takeOverSet(setOf(context)),
  reload: async (context) => reloadSet(setOf(context)),
});

function setOf(context: Context): AddressSet {
  const { instance, parameters } = context;
  const filePrefix = `addresses-${instance}`;
  const heldName = parameters.name ?? instance;
  const set = sets.get(context) ?? {
    context,
    addresses: addressesOf(context),
    routing: parseRouting(parameters),
    heldName,
    filePrefix,
    recordName: `addresses-${encodeURIComponent(heldName)}`,
  };
  sets.set(context, set);
  return set;
}

/** Reads the environment, because the context of an agent's own action has no parameters. */
function addressesOf({ environment }: AgentContext): VirtualIp[] {
  const list = parseAddressList(
    environment.OCF_RESKEY_addresses ?? '',
    environment.OCF_RESKEY_nic || undefined,
  );
  if ('problem' in list) throw new NotConfiguredError(list.problem);
  return list;
}
