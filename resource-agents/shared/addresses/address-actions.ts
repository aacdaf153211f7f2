import {
  type ActionResult,
  type AgentContext,
  AgentError,
  ArgumentError,
  EXIT_CODE,
  NotConfiguredError,
} from '@holdfast/agent-sdk';
import {
  canonicalAddress,
  isInNetwork,
  linkProblem,
  type NetworkInterface,
  parseInterfaces,
} from '../../shared/network/network.ts';
import { announceOnce, findOtherHolder } from './neighbours.ts';

/** The action `probe-address`: exits with 0 if another host has the address, and with 7 if none answers. */
export async function probeAddress(context: AgentContext): Promise<ActionResult> {
  const { address, nic, interfaces } = await readTarget(context);
  const name =
    nic ??
    interfaces.find(({ addr_info }) => addr_info.some((own) => isInNetwork(address, own)))?.ifname ??
    (await directRoute(context, address));
  if (name === undefined)
    throw new ArgumentError(
      `no interface on this node is in the subnet of ${address}: set the parameter nic`,
    );
  const on = interfaces.find(({ ifname }) => ifname === name);
  if (on === undefined) throw new ArgumentError(`interface ${name} does not exist on this node`);
  requireLink(on);
  const holder = await findOtherHolder({ address, on }, interfaces);
  if (holder === undefined) return { code: EXIT_CODE.notRunning };
  context.log('info', `${address} is in use by ${holder}`);
  return { code: EXIT_CODE.ok };
}

/** The action `announce`: directs the neighbours to this host, or exits with 7 if it does not have the address. */
export async function announceAddress(context: AgentContext): Promise<ActionResult> {
  const { address, nic, interfaces } = await readTarget(context);
  const on = interfaces.find(
    ({ ifname, addr_info }) =>
      ifname === (nic ?? ifname) && addr_info.some((own) => own.local === address && !own.tentative),
  );
  if (on === undefined) return { code: EXIT_CODE.notRunning };
  requireLink(on);
  await announceOnce({ address, on });
  return { code: EXIT_CODE.ok };
}

/** Reads the parameters, which may be those of another agent, such as `ip=10.0.0.1/24 nic=eth0:1`. */
async function readTarget(context: AgentContext) {
  const { OCF_RESKEY_ip: ip = '', OCF_RESKEY_nic: nic = '' } = context.environment;
  const address = canonicalAddress(ip.trim().replace(/[/%].*/, ''));
  if (address === undefined) throw new NotConfiguredError(`"${ip}" is not an IP address`);
  const interfaces = parseInterfaces(await context.runChecked('ip', ['-json', 'address', 'show']));
  return { address, nic: nic.trim().replace(/:.*/, '') || undefined, interfaces };
}

/** Returns the interface of a route that reaches the address without a gateway, which is how `IPaddr2` chooses. */
async function directRoute(context: AgentContext, address: string): Promise<string | undefined> {
  const { code, stdout } = await context.run('ip', ['-json', 'route', 'get', address]);
  const [route] = code === 0 ? (JSON.parse(stdout) as { dev?: string; gateway?: string }[]) : [];
  return route?.gateway === undefined ? route?.dev : undefined;
}

function requireLink(on: NetworkInterface): void {
  const problem = linkProblem(on);
  if (problem !== undefined) throw new AgentError(problem);
}
