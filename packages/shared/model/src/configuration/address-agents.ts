import { parseAddressList, type VirtualIp } from '../values/address-list.ts';

type Agent = { readonly provider?: string | undefined; readonly type: string };

/** The agent that adds a set of addresses. */
export const ADDRESS_SET_AGENT = 'holdfast:addresses';

/** Agents that add an IP address to an interface, mapped to the parameter that holds the address. */
export const ADDRESS_AGENTS: ReadonlyMap<string, string> = new Map([
  ['heartbeat:IPaddr2', 'ip'],
  ['heartbeat:IPaddr', 'ip'],
  ['heartbeat:IPv6addr', 'ipv6addr'],
  ['holdfast:vip', 'ip'],
]);

/**
 * Returns the parameters with which `ocf:holdfast:vip` finds the address of any of these agents. Undefined for other
 * agents, and for an address on `lo`, for which no host answers. A set has the parameter `addresses` instead of `ip`.
 */
export function addressParameters(
  agent: Agent,
  parameters: Readonly<Record<string, string>>,
): Record<string, string> | undefined {
  const name = `${agent.provider}:${agent.type}`;
  const { addresses, nic, cidr_netmask } = parameters;
  if (name === ADDRESS_SET_AGENT) return addresses ? { addresses, ...(nic && { nic }) } : undefined;
  const ip = parameters[ADDRESS_AGENTS.get(name) ?? ''];
  if (!ip || /^lo(:|$)/.test(nic ?? '')) return undefined;
  return { ip, ...(nic && { nic }), ...(cidr_netmask && { cidr_netmask }) };
}

/** Returns true for `ocf:holdfast:vip` and `ocf:holdfast:addresses`, whose addresses the daemon watches and restores. */
export function isOwnAddressAgent({ provider, type }: Agent): boolean {
  return provider === 'holdfast' && (type === 'vip' || type === 'addresses');
}

/** Returns the addresses of a resource of one of Holdfast's own address agents. An invalid list has none. */
export function virtualIpsOf(
  agent: Agent,
  parameters: Readonly<Record<string, string | undefined>>,
): VirtualIp[] {
  if (!isOwnAddressAgent(agent)) return [];
  const { ip, addresses = '' } = parameters;
  const nic = parameters.nic || undefined;
  if (agent.type === 'vip') return ip ? [{ address: ip, nic }] : [];
  const list = parseAddressList(addresses, nic);
  return 'problem' in list ? [] : list;
}
