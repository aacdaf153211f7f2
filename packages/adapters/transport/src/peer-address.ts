import { isIP } from 'node:net';
import { type Multiaddr, multiaddr } from '@multiformats/multiaddr';

/** Parses `host:port`, with an IPv6 host in brackets. @throws Error if the string is malformed */
export function parseHostPort(text: string): { host: string; port: number } {
  const match = /^(?:\[([0-9a-fA-F:.]+)\]|([^:[\]/\s]+)):(\d{1,5})$/.exec(text);
  const host = match?.[1] ?? match?.[2];
  const port = Number(match?.[3]);
  if (!host || port > 65535) throw new Error(`invalid address ${JSON.stringify(text)}: expected host:port`);
  return { host, port };
}

/** Returns the multiaddr to listen on or, given a PeerId, to dial. @throws Error as `parseHostPort` */
export function toMultiaddr(text: string, peerId?: string): Multiaddr {
  const { host, port } = parseHostPort(text);
  const family = { 4: 'ip4', 6: 'ip6', 0: 'dns' }[isIP(host)];
  return multiaddr(`/${family}/${host}/tcp/${port}${peerId ? `/p2p/${peerId}` : ''}`);
}

/**
 * Returns where a peer may listen now, if it has connected from an IP address that is not among its known ones: that IP
 * address with the port of the link. A host name needs no guess, because it is resolved for every dial.
 */
export function movedAddress(known: readonly string[], link: number, source: Multiaddr): string | undefined {
  const host = source.getComponents()[0]?.value?.replace(/^::ffff:(?=\d+\.)/, '') ?? '';
  const written = isIP(host) === 6 ? `[${host}]` : host;
  if (!isIP(host) || known.some((each) => each.startsWith(`${written}:`))) return undefined;
  const [, oldHost = '', port] = /^\[?(.*?)\]?:(\d+)$/.exec(known[link] ?? '') ?? [];
  return isIP(oldHost) ? `${written}:${port}` : undefined;
}

/** Returns the source address that keeps a link on its own network, or undefined to let the OS choose. */
export function sourceAddress(listen: string | undefined): string | undefined {
  if (listen === undefined) return undefined;
  const { host } = parseHostPort(listen);
  return isIP(host) && host !== '0.0.0.0' && host !== '::' ? host : undefined;
}
