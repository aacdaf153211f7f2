import { createHash } from 'node:crypto';
import { createServer, type Server } from 'node:net';
import { HoldfastError } from '@holdfast/model';

/** Returns true if the address can be bound. */
export async function isFree(host: string, port: number): Promise<boolean> {
  const server = await occupy(host, port);
  if (server) await new Promise((resolve) => server.ref().close(resolve));
  return server !== undefined;
}

/** Listens on an address without keeping the process alive. Returns undefined if the address is in use. */
function occupy(host: string, port: number): Promise<Server | undefined> {
  return new Promise((resolve) => {
    const server = createServer((socket) => socket.destroy());
    server.once('error', () => resolve(undefined));
    server.listen({ host, port, exclusive: true }, () => resolve(server.unref()));
  });
}

/** Number of third octets, starting at 10, that are available for loopback networks. */
const SUBNETS = 240;

/** Last octet of the address that is bound to mark a network as reserved. No node uses that address. */
const RESERVATION_HOST = 254;

/** Loopback networks that no other development cluster uses until they are released or this process exits. */
export interface SubnetReservation {
  /** The third octet of the first network. */
  readonly subnet: number;
  release(): void;
}

/**
 * Reserves one free network 127.0.N.* for each link, with consecutive numbers. A check alone is not enough, because the
 * daemons bind their addresses seconds later and free them at each restart.
 * @param directory the cluster's directory; it seeds the search, because a resumed cluster needs its old addresses
 */
export async function reserveSubnet(
  directory: string,
  { nodes, links, port }: { readonly nodes: number; readonly links: number; readonly port: number },
): Promise<SubnetReservation> {
  const slots = Math.floor(SUBNETS / links);
  const first = createHash('sha256').update(directory).digest().readUInt32LE(0);
  for (let turn = 0; turn < slots; turn += 1) {
    const subnet = 10 + ((first + turn) % slots) * links;
    const networks = Array.from({ length: links }, (_, link) => `127.0.${subnet + link}`);
    const held = await Promise.all(networks.map((network) => occupy(`${network}.${RESERVATION_HOST}`, port)));
    const release = (): void => {
      for (const server of held) server?.close();
    };
    const hosts = networks.flatMap((network) =>
      Array.from({ length: nodes }, (_, at) => `${network}.${at + 1}`),
    );
    const isUsable =
      held.every(Boolean) && (await Promise.all(hosts.map((host) => isFree(host, port)))).every(Boolean);
    if (isUsable) return { subnet, release };
    release();
  }
  throw new HoldfastError('NOT_CONNECTED', {
    socket: `127.0.*:${port}`,
    problem: 'no loopback addresses are free',
  });
}

/** Returns the first free port on 127.0.0.1 at or above `wanted`. */
export async function freePort(wanted: number): Promise<number> {
  for (let port = wanted; port < wanted + 100; port += 1) if (await isFree('127.0.0.1', port)) return port;
  throw new HoldfastError('NOT_CONNECTED', { socket: `127.0.0.1:${wanted}`, problem: 'no port is free' });
}
