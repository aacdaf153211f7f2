import { createRequire } from 'node:module';
import { networkInterfaces } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';

/** An IPv4 address of this host. */
export interface HostAddress {
  readonly address: string;
  readonly cidr: string;
  readonly mac: string;
  readonly device: string;
}

/** An address to ask for, and the address of this host on its network. */
export interface ArpTarget {
  readonly address: string;
  readonly from: HostAddress;
}

type CFunction = (...values: readonly unknown[]) => number;
type Calls = Record<'socket' | 'sendto' | 'recv' | 'close' | 'indexOf', CFunction>;

const AF_PACKET = 17;
/** SOCK_DGRAM | SOCK_NONBLOCK | SOCK_CLOEXEC. */
const SOCKET_TYPE = 0x2 | 0x800 | 0x8_0000;
/** ETH_P_ARP in network byte order, on a little-endian host. */
const PROTOCOL = 0x0608;
/** The start of a request for an IPv4 address on Ethernet (RFC 826). */
const REQUEST_HEAD = [0, 1, 8, 0, 6, 4, 0, 1];
const SENDER_ADDRESS_AT = 14;
/** Several requests are sent, because one may be lost. */
const REQUESTS = 5;
/** Limits the time spent on a network that is flooded with ARP packets. */
const MAX_PACKETS = 10_000;

let calls: Calls | undefined;

/** Returns the IPv4 addresses of the interfaces that are up, without loopback addresses. */
export function hostAddresses(): HostAddress[] {
  return Object.entries(networkInterfaces()).flatMap(([label, addresses = []]) =>
    addresses.flatMap(({ family, internal, address, cidr, mac }) =>
      family === 'IPv4' && !internal && cidr
        ? [{ address, cidr, mac, device: label.replace(/:.*/, '') }]
        : [],
    ),
  );
}

/**
 * Asks for each address by ARP for the given time, and returns whether it responds. An address is missing from the
 * result if a request could not be sent. ARP passes a firewall and needs no process on the other host. `arping` is not
 * used, because it waits in whole seconds, and its slow start on a busy host would look like silence.
 * @throws Error without the privilege to open a packet socket
 */
export async function askByArp(
  targets: readonly ArpTarget[],
  durationMs: number,
): Promise<Map<string, boolean>> {
  calls ??= loadCalls();
  const { socket, sendto, recv, close, indexOf } = calls;
  const descriptor = socket(AF_PACKET, SOCKET_TYPE, PROTOCOL);
  if (descriptor < 0) throw new Error('cannot open a packet socket');
  const responds = new Map(targets.map(({ address }) => [address, false]));
  const packet = Buffer.alloc(64);
  try {
    for (let round = 0; round < REQUESTS; round++) {
      for (const { address, from } of targets) {
        const request = requestFor(address, from);
        const to = broadcastOn(indexOf(from.device));
        if (sendto(descriptor, request, request.length, 0, to, to.length) < 0) responds.delete(address);
      }
      await sleep(durationMs / REQUESTS);
      for (let count = 0; recv(descriptor, packet, packet.length, 0) >= 0; count++) {
        if (count === MAX_PACKETS) throw new Error('the network is flooded with ARP packets');
        const sender = packet.subarray(SENDER_ADDRESS_AT, SENDER_ADDRESS_AT + 4).join('.');
        if (responds.has(sender)) responds.set(sender, true);
      }
    }
  } finally {
    close(descriptor);
  }
  return responds;
}

function requestFor(address: string, from: HostAddress): Buffer {
  const octets = (text: string) => text.split('.').map(Number);
  const mac = Buffer.from(from.mac.replaceAll(':', ''), 'hex');
  return Buffer.from([
    ...REQUEST_HEAD,
    ...mac,
    ...octets(from.address),
    ...Buffer.alloc(6),
    ...octets(address),
  ]);
}

/** Returns the `struct sockaddr_ll` of the broadcast address on an interface. */
function broadcastOn(index: number): Buffer {
  const address = Buffer.alloc(20);
  address.writeUInt16LE(AF_PACKET, 0);
  address.writeUInt16LE(PROTOCOL, 2);
  address.writeInt32LE(index, 4);
  address.writeUInt8(6, 11);
  return address.fill(0xff, 12, 18);
}

function loadCalls(): Calls {
  const koffi = createRequire(import.meta.url)('koffi') as {
    load(path: null): { func(text: string): CFunction };
  };
  const library = koffi.load(null);
  return {
    socket: library.func('int socket(int, int, int)'),
    sendto: library.func('long sendto(int, const uint8_t *, size_t, int, const uint8_t *, uint32_t)'),
    recv: library.func('long recv(int, _Out_ uint8_t *, size_t, int)'),
    close: library.func('int close(int)'),
    indexOf: library.func('int if_nametoindex(const char *)'),
  };
}
