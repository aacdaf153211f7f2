import { networkInterfaces } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { arpDestination, arpRequest, arpSender, interfaceIndex, RawSocket } from '@holdfast/executor/host';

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

const AF_PACKET = 17;
const SOCK_DGRAM = 2;
/** ETH_P_ARP in network byte order, on a little-endian host. */
const PROTOCOL = 0x0608;
const ETHERNET_BROADCAST = Buffer.alloc(6, 0xff);
/** Several requests are sent, because one may be lost. */
const REQUESTS = 5;
/** Limits the time spent on a network that is flooded with ARP packets. */
const MAX_PACKETS = 10_000;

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
  const socket = new RawSocket(AF_PACKET, SOCK_DGRAM, PROTOCOL);
  const responds = new Map(targets.map(({ address }) => [address, false]));
  try {
    for (let round = 0; round < REQUESTS; round++) {
      for (const { address, from } of targets) {
        const hardware = Buffer.from(from.mac.replaceAll(':', ''), 'hex');
        const request = arpRequest({ address: from.address, hardware }, address);
        const to = arpDestination(interfaceIndex(from.device), ETHERNET_BROADCAST);
        if (!socket.trySend(request, to)) responds.delete(address);
      }
      await sleep(durationMs / REQUESTS);
      const packets = socket.receive(MAX_PACKETS + 1);
      if (packets.length > MAX_PACKETS) throw new Error('the network is flooded with ARP packets');
      for (const packet of packets) {
        const { address, isProbe } = arpSender(packet, ETHERNET_BROADCAST.length);
        if (!isProbe && responds.has(address.join('.'))) responds.set(address.join('.'), true);
      }
    }
  } finally {
    socket.close();
  }
  return responds;
}
