import { isIP } from 'node:net';
import {
  type AgentContext,
  AgentError,
  ArgumentError,
  defineAgent,
  EXIT_CODE,
  NotConfiguredError,
  parameter,
} from '@holdfast/agent-sdk';
import { formatEndpoint, type PoolServer } from '@holdfast/pool';
import { awaitClients } from '../../shared/draining/await-clients.ts';
import { PlannedWait } from '../../shared/draining/planned-wait.ts';
import { listAddresses } from '../../shared/network/kernel-addresses.ts';
import { isInNetwork } from '../../shared/network/network.ts';
import { PoolRegistry } from '../../shared/pool/pool-registry.ts';

const PARAMETERS = {
  pool: parameter.string({
    text: 'Name of the pool',
    longText: 'Name of the ocf:holdfast:pool resource.',
    required: true,
  }),
  port: parameter.integer({
    text: 'Port on which the service listens on this node',
    required: true,
    min: 1,
    max: 65_535,
    reloadable: true,
  }),
  network: parameter.string({
    text: 'Address at which the load balancer reaches this node',
    longText:
      'An address of this node, or a subnet such as 10.0.0.0/24 in which it has an address, so that all nodes can ' +
      'use the same value. Default: the address of the interface with the default route.',
    reloadable: true,
  }),
  weight: parameter.integer({
    text: 'Share of new connections',
    longText:
      'Weight relative to the other servers. With 0, the server receives no new connections but keeps existing ones.',
    default: 1,
    min: 0,
    max: 1000,
    reloadable: true,
  }),
  drain_timeout: parameter.time({
    text: 'Time for draining connections during a stop',
    longText:
      'A stop removes this node from the pool and waits up to this long for its connections to close. The timeout ' +
      'of the stop operation also limits the wait.',
    default: 10_000,
  }),
};

type Context = AgentContext<typeof PARAMETERS>;

/** Maximum wait for the load balancer to drop this server. Allows for a busy balancer, but not a failing one. */
const DEREGISTER_TIMEOUT_MS = 8000;

/** Resource agent that registers this node's server in a load balancer pool while it runs. */
export const poolMember = defineAgent({
  name: 'pool-member',
  version: '1.0',
  shortText: 'Membership of a server in a load balancer pool',
  longText:
    'Adds the server on this node to an ocf:holdfast:pool while the resource is running. Make it the last member ' +
    'of a group with the service, and clone the group. Standby, moves and stops then first send new clients to ' +
    'other servers and wait for existing connections to close.',
  parameters: PARAMETERS,
  times: {
    start: { timeoutMs: 20_000 },
    stop: { timeoutMs: 30_000 },
    monitor: { timeoutMs: 20_000, intervalMs: 10_000 },
  },

  async validate(context) {
    const { network } = context.parameters;
    if (network !== undefined && !networkOf(network))
      throw new NotConfiguredError(
        `parameter network: "${network}" is neither an IP address nor a subnet such as 10.0.0.0/24`,
      );
  },

  async monitor(context) {
    const own = await ownServer(context);
    const problem = own && context.intervalMs > 0 && (await whyUnused(context, own));
    if (problem) throw new AgentError(problem, EXIT_CODE.degraded);
    return own ? 'running' : 'stopped';
  },

  async start(context) {
    const own = await join(context);
    // A server that takes longer is no failure: the pool gives it no clients, and the monitors report that.
    await new PlannedWait(context).until(async () => !(await whyUnused(context, own)));
  },

  async reload(context) {
    await join(context);
  },

  async stop(context) {
    const registry = registryOf(context);
    const own = await ownServer(context);
    await registry.leave();
    if (!own) return;
    const isDeregistered = async () => {
      const servers = (await registry.states()).flatMap((each) => each.servers);
      return !servers.some(({ place, state }) => state === 'up' && place === formatEndpoint(own));
    };
    await awaitClients(context, {
      noticeMs: Math.min(DEREGISTER_TIMEOUT_MS, context.remainingMs / 2),
      hasNoticed: isDeregistered,
      port: own.port ?? context.parameters.port,
      timeoutMs: context.parameters.drain_timeout,
    });
  },
});

async function join(context: Context): Promise<PoolServer> {
  const { port, weight } = context.parameters;
  const address = await ownAddress(context);
  const server = { name: context.nodeName ?? address, address, port, weight };
  await registryOf(context).join(server);
  return server;
}

/** Returns why the server gets no clients, according to the load balancers' checks. Without any, nothing depends on it. */
async function whyUnused(context: Context, own: PoolServer): Promise<string | undefined> {
  const states = await registryOf(context).states();
  if (states.length === 0) return undefined;
  const listed = states.flatMap(({ servers }) =>
    servers.filter(({ place }) => place === formatEndpoint(own)),
  );
  if (listed.some(({ state }) => state !== 'down')) return undefined;
  return `the pool does not use this server: ${listed[0]?.problem ?? 'it has not been checked yet'}`;
}

async function ownServer(context: Context): Promise<PoolServer | undefined> {
  return registryOf(context).serverOf(
    context.nodeName ?? (await context.runChecked('crm_node', ['--name'])).trim(),
  );
}

function registryOf(context: Context): PoolRegistry {
  return new PoolRegistry(context.parameters.pool);
}

function networkOf(text: string): { readonly local: string; readonly prefixlen: number } | undefined {
  const [local = '', length] = text.split('/');
  const longest = isIP(local) === 6 ? 128 : 32;
  const prefixlen = length === undefined ? longest : Number(length);
  return isIP(local) && /^\d*$/.test(length ?? '') && prefixlen <= longest ? { local, prefixlen } : undefined;
}

/** Returns this node's static address in the network: the first one, since virtual IPs are listed after it. */
async function ownAddress(context: Context): Promise<string> {
  const { network } = context.parameters;
  const all = await listAddresses(context);
  const addresses = (nic?: string) =>
    all
      .filter(({ ifname }) => ifname !== 'lo' && (nic === undefined || ifname === nic))
      .flatMap(({ addr_info }) => addr_info.map(({ local }) => local));
  if (network !== undefined) {
    const found = addresses().find((each) => isInNetwork(each, networkOf(network)!));
    if (found !== undefined) return found;
    throw new ArgumentError(`this node has no address in ${network}`);
  }
  const routes = JSON.parse(await context.runChecked('ip', ['-json', 'route', 'show', 'default'])) as {
    dev?: string;
  }[];
  const found = routes[0]?.dev === undefined ? undefined : addresses(routes[0].dev)[0];
  if (found !== undefined) return found;
  throw new ArgumentError('this node has no default route: set the parameter network');
}
