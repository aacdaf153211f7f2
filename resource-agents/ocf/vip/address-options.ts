import { isIP } from 'node:net';
import { NotConfiguredError, type ParameterValues, parameter } from '@holdfast/agent-sdk';

/** The parameters of `ocf:holdfast:vip` that become options of `ip address add`. */
export const ADDRESS_OPTIONS = {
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
};

/** Returns the arguments of `ip address add`, without the interface. @throws NotConfiguredError */
export function addressArguments(
  address: string,
  prefix: number,
  options: ParameterValues<typeof ADDRESS_OPTIONS>,
): string[] {
  const { label, broadcast, scope, peer, noprefixroute, preferred_lft } = options;
  const family = isIP(address);
  const refuse = (name: string, problem: string): never => {
    throw new NotConfiguredError(`parameter ${name}: ${problem}`);
  };
  if (peer !== undefined && isIP(peer) !== family) refuse('peer', `"${peer}" is not an IPv${family} address`);
  if (!/^(\d+|forever)$/.test(preferred_lft)) refuse('preferred_lft', 'expected seconds or "forever"');
  if (!/^([+-]|none)$/.test(broadcast) && isIP(broadcast) !== 4)
    refuse('broadcast', 'expected an IPv4 address, "+", "-" or "none"');
  if (!/^(global|site|link|host)$/.test(scope ?? 'global'))
    refuse('scope', 'expected global, site, link or host');
  if (label !== undefined && label.length > 15) refuse('label', `"${label}" is longer than 15 characters`);
  if (family === 6 && (label ?? scope) !== undefined)
    refuse(label === undefined ? 'scope' : 'label', 'applies only to IPv4');
  return [
    ...(peer === undefined ? [`${address}/${prefix}`] : [address, 'peer', `${peer}/${prefix}`]),
    ...(family === 6 ? ['preferred_lft', preferred_lft] : broadcast === 'none' ? [] : ['brd', broadcast]),
    ...(label === undefined ? [] : ['label', label]),
    ...(scope === undefined ? [] : ['scope', scope]),
    ...(noprefixroute ? ['noprefixroute'] : []),
  ];
}
