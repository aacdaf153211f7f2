import { isIP } from 'node:net';
import {
  type AgentContext,
  AgentError,
  defineAgent,
  NotConfiguredError,
  parameter,
} from '@holdfast/agent-sdk';
import { listAddresses } from '../../shared/network/kernel-addresses.ts';
import { canonicalAddress } from '../../shared/network/network.ts';
import { isArpSuppressed, restoreSettings, suppressArp, wrongSettings } from './arp-settings.ts';

const PARAMETERS = {
  ip: parameter.string({
    text: 'Virtual IP',
    longText: 'The virtual IP that clients connect to and that the load balancer holds.',
    required: true,
    uniqueGroup: 'ip',
  }),
};

type Context = AgentContext<typeof PARAMETERS>;

/** Agent for a real server in direct routing: it accepts packets for the load balancer's virtual IP. */
export const directServer = defineAgent({
  name: 'direct-server',
  version: '1.0',
  shortText: 'Real server behind a load balancer with direct routing',
  longText:
    'A load balancer with direct routing (IPVS "gatewaying") forwards packets unchanged, and the servers reply to ' +
    'clients directly. Each server therefore needs the virtual IP but must not announce it. This agent adds the ' +
    'address to the loopback interface and suppresses ARP for it (arp_ignore, arp_announce). Run it as a clone. ' +
    'Requires Linux and root.',
  parameters: PARAMETERS,
  times: {
    start: { timeoutMs: 20_000 },
    stop: { timeoutMs: 20_000 },
    monitor: { timeoutMs: 20_000, intervalMs: 10_000 },
  },

  async validate(context) {
    if (!isIP(context.parameters.ip))
      throw new NotConfiguredError(`parameter ip: "${context.parameters.ip}" is not an IP address`);
  },

  async monitor(context) {
    if (!(await hasAddress(context))) {
      if (!isArpSuppressed(context.runFolder, context.instance)) return 'stopped';
      throw new AgentError(
        `${context.parameters.ip} is no longer on lo, but its ARP settings have not been restored`,
      );
    }
    const wrong = wrongSettings(context.parameters.ip);
    if (wrong.length === 0) return 'running';
    throw new AgentError(
      `this node may answer ARP requests for ${context.parameters.ip} instead of the load balancer: ` +
        wrong.join(', '),
    );
  },

  async start(context) {
    // Suppress ARP before adding the address, or neighbours would learn it from this host.
    suppressArp(context.runFolder, context.instance, context.parameters.ip);
    if (!(await hasAddress(context)))
      await context.runChecked('ip', ['address', 'add', hostCidr(context), 'dev', 'lo']);
  },

  async stop(context) {
    if (await hasAddress(context)) {
      const removed = await context.run('ip', ['address', 'del', hostCidr(context), 'dev', 'lo']);
      // Ignore a failure if the address is gone: a concurrent stop under the resource's old name may have removed it.
      if (removed.code !== 0 && (await hasAddress(context)))
        throw new AgentError(`the address is still on lo: ${removed.stderr.trim()}`);
    }
    restoreSettings(context.runFolder, context.instance);
  },
});

/** Returns the address with a host prefix. A shorter one would route the whole subnet to `lo`. */
function hostCidr({ parameters: { ip } }: Context): string {
  return `${ip}/${isIP(ip) === 6 ? 128 : 32}`;
}

async function hasAddress(context: Context): Promise<boolean> {
  const wanted = canonicalAddress(context.parameters.ip);
  const all = (await listAddresses(context)).filter(({ ifname }) => ifname === 'lo');
  return all.some(({ addr_info }) => addr_info.some(({ local }) => canonicalAddress(local) === wanted));
}
