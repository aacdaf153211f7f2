import {
  type ActionResult,
  type AgentContext,
  AgentError,
  ArgumentError,
  EXIT_CODE,
} from '@holdfast/agent-sdk';
import type { VirtualIp } from '@holdfast/model';
import { listAddresses } from '../network/kernel-addresses.ts';
import { isInNetwork, linkProblem, type NetworkInterface } from '../network/network.ts';
import { addressFinder } from './host-interfaces.ts';
import { type AddressOnInterface, announceOnce, findOtherHolder } from './neighbours.ts';
import { entryId, skippedByLastHolder } from './skipped-entries.ts';

/**
 * The action `probe-address`: exits with 0 if another host has one of the addresses, and with 7 if none answers. It
 * fails if none answers but this host could not ask for all.
 */
export async function probeAddresses(
  context: AgentContext,
  addresses: readonly VirtualIp[],
): Promise<ActionResult> {
  const interfaces = await listAddresses(context);
  const targets: AddressOnInterface[] = [];
  let problem: Error | undefined;
  // An answer for a skipped address is not the last holder's. The start checks it.
  const skipped = skippedByLastHolder(context, addresses);
  for (const ip of addresses.filter((each) => !(entryId(each) in skipped))) {
    const on = await interfaceOf(context, ip, interfaces);
    if (on instanceof AgentError) problem ??= on;
    else targets.push({ address: ip.address, on });
  }
  const { conflicts, unasked } = await findOtherHolder(targets, interfaces, { isClaim: false });
  const [conflict] = conflicts;
  if (conflict !== undefined) {
    context.log('info', `${conflict.address} is in use by ${conflict.hardware}`);
    return { code: EXIT_CODE.ok };
  }
  problem ??= unasked[0]?.error;
  if (problem !== undefined) throw problem;
  return { code: EXIT_CODE.notRunning };
}

/** The action `announce`: directs the neighbours to this host, or exits with 7 if it has none of the addresses. */
export async function announceAddresses(
  context: AgentContext,
  addresses: readonly VirtualIp[],
): Promise<ActionResult> {
  const find = addressFinder(await listAddresses(context));
  const found = addresses.flatMap((ip) => find(ip) ?? []).filter(({ listed }) => !listed.tentative);
  if (found.length === 0) return { code: EXIT_CODE.notRunning };
  await announceOnce(found.filter(({ on }) => linkProblem(on) === undefined));
  const [problem] = found.flatMap(({ on }) => linkProblem(on) ?? []);
  if (problem !== undefined) throw new AgentError(problem);
  return { code: EXIT_CODE.ok };
}

/** Returns the interface on which to ask for an address, or the reason why this host cannot ask. */
async function interfaceOf(
  context: AgentContext,
  { address, nic }: VirtualIp,
  interfaces: readonly NetworkInterface[],
): Promise<NetworkInterface | AgentError> {
  const name =
    nic ??
    interfaces.find(({ addr_info }) => addr_info.some((own) => isInNetwork(address, own)))?.ifname ??
    (await directRoute(context, address));
  if (name === undefined)
    return new ArgumentError(
      `no interface on this node is in the subnet of ${address}: set the parameter nic`,
    );
  const on = interfaces.find(({ ifname }) => ifname === name);
  if (on === undefined) return new ArgumentError(`interface ${name} does not exist on this node`);
  const problem = linkProblem(on);
  return problem === undefined ? on : new AgentError(problem);
}

/** Returns the interface of a route that reaches the address without a gateway, which is how `IPaddr2` chooses. */
async function directRoute(context: AgentContext, address: string): Promise<string | undefined> {
  const { code, stdout } = await context.run('ip', ['-json', 'route', 'get', address]);
  const [route] = code === 0 ? (JSON.parse(stdout) as { dev?: string; gateway?: string }[]) : [];
  return route?.gateway === undefined ? route?.dev : undefined;
}
