import { createSocket } from 'node:dgram';
import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { networkInterfaces } from 'node:os';

/** Matches the interfaces of local containers and virtual machines, which lead to no other host. */
const VIRTUAL_INTERFACE = /^(docker|br-|virbr|veth|cni|flannel|podman|lxc|lxd)/;

/** An address at which other hosts may be able to reach this host. */
export interface LocalAddress {
  readonly address: string;
  readonly interface: string;
}

/** Returns this host's addresses: those on the default route's interface first, and IPv4 before IPv6. */
export function localAddresses(): LocalAddress[] {
  const route = interfaceOfDefaultRoute();
  const found = Object.entries(networkInterfaces()).flatMap(([name, addresses = []]) =>
    addresses
      .filter(({ internal, address }) => !internal && !/^(fe80:|169\.254\.)/i.test(address))
      .map(({ address }) => ({ address, interface: name })),
  );
  const rank = ({ address, interface: name }: LocalAddress): number =>
    (name === route ? 0 : VIRTUAL_INTERFACE.test(name) ? 4 : 2) + (isIP(address) === 4 ? 0 : 1);
  return found.sort((a, b) => rank(a) - rank(b));
}

/** Returns the interface of the IPv4 default route. Of several such routes, the lowest metric wins. */
function interfaceOfDefaultRoute(): string | undefined {
  let table: string;
  try {
    table = readFileSync('/proc/net/route', 'utf8');
  } catch {
    return undefined;
  }
  const routes = table
    .trim()
    .split('\n')
    .slice(1)
    .map((line) => line.split('\t'))
    .filter(([, destination, , , , , , mask]) => destination === '00000000' && mask === '00000000')
    .sort((a, b) => Number(a[6]) - Number(b[6]));
  return routes[0]?.[0];
}

/** Returns the source address that the kernel would use to reach `HOST:PORT`. Sends no packets. */
export async function addressTowards(target: string): Promise<string | undefined> {
  const [, host = '', port = ''] = /^\[?(.*?)\]?:(\d+)$/.exec(target) ?? [];
  const socket = createSocket(isIP(host) === 6 ? 'udp6' : 'udp4');
  try {
    await new Promise<void>((resolve, reject) => {
      socket.once('error', reject);
      socket.connect(Number(port), host, resolve);
    });
    return socket.address().address;
  } catch {
    return undefined;
  } finally {
    socket.close();
  }
}
