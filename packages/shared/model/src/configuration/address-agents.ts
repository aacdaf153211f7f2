/** Agents that add an IP address to an interface, mapped to the parameter that holds the address. */
export const ADDRESS_AGENTS: ReadonlyMap<string, string> = new Map([
  ['heartbeat:IPaddr2', 'ip'],
  ['heartbeat:IPaddr', 'ip'],
  ['heartbeat:IPv6addr', 'ipv6addr'],
  ['holdfast:vip', 'ip'],
]);

/**
 * Returns the parameters with which `ocf:holdfast:vip` finds the address of any of these agents. Undefined for other
 * agents, and for an address on `lo`, for which no host answers.
 */
export function addressParameters(
  agent: { readonly provider?: string; readonly type: string },
  parameters: Readonly<Record<string, string>>,
): Record<string, string> | undefined {
  const ip = parameters[ADDRESS_AGENTS.get(`${agent.provider}:${agent.type}`) ?? ''];
  const { nic, cidr_netmask } = parameters;
  if (!ip || /^lo(:|$)/.test(nic ?? '')) return undefined;
  return { ip, ...(nic && { nic }), ...(cidr_netmask && { cidr_netmask }) };
}
