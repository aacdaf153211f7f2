import { isIP, SocketAddress } from 'node:net';
import { hostOfAddress, portOfAddress } from '@holdfast/model';
import { type StatusWarning, statusWarning } from '@holdfast/protocol';
import type { LinkSettings } from '../configuration/local-configuration.ts';

const WILDCARDS: readonly string[] = ['0.0.0.0', '::'];

/**
 * Returns the addresses in a node's settings if the cluster contacts it at others, and otherwise undefined. Hosts are
 * compared only if both are specific IP addresses, since a name or a wildcard may stand for the other.
 */
export function unrecordedAddresses(
  links: readonly LinkSettings[],
  recorded: readonly string[],
): readonly string[] | undefined {
  const isRecorded = ({ listen, advertise }: LinkSettings, link: number) =>
    mayBeSame(advertise, recorded[link] ?? '') || listen === recorded[link];
  if (links.length === recorded.length && links.every(isRecorded)) return undefined;
  return links.map(({ advertise }) => advertise);
}

/** Returns the warning about a node whose settings have other addresses than the cluster. */
export function outdatedAddressWarning(
  node: string,
  own: readonly string[],
  recorded: readonly string[],
): StatusWarning {
  const fact = `${node} is at ${own.join(', ')}, but the cluster contacts it at ${recorded.join(', ')}.`;
  const remedy = {
    precondition:
      'If its setting "links" is right, record that, and likewise for any other node that has moved',
    arguments: ['node', 'address', node, ...own],
  };
  return statusWarning('ADDRESS_OUTDATED', fact, { nodes: [node], remedy });
}

function mayBeSame(one: string, other: string): boolean {
  const hosts = [one, other].map(specificIp);
  return portOfAddress(one) === portOfAddress(other) && (hosts.includes(undefined) || hosts[0] === hosts[1]);
}

/** Returns the IP address in its canonical spelling, or undefined for a host name or a wildcard. */
function specificIp(hostAndPort: string): string | undefined {
  const host = hostOfAddress(hostAndPort);
  if (!isIP(host)) return undefined;
  const { address } = new SocketAddress({ address: host, family: isIP(host) === 6 ? 'ipv6' : 'ipv4' });
  return WILDCARDS.includes(address) ? undefined : address;
}
