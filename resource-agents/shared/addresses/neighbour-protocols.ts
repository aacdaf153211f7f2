import { readFileSync } from 'node:fs';
import { constants } from 'node:os';
import { AgentError, PermissionError } from '@holdfast/agent-sdk';
import {
  arpDestination,
  arpRequest,
  arpSender,
  type FilterInstruction,
  RawSocket,
  SocketError,
} from '@holdfast/executor/host';
import { addressBytes } from '@holdfast/model';
import type { NetworkInterface } from '../network/network.ts';

/** ARP or neighbour discovery on one interface. */
export interface NeighbourProtocol {
  /** Sends a probe for an address, which changes no neighbour's cache entry. */
  ask(address: string): void;
  /** Like `ask`, and makes sure that another host which is probing for the address receives the probe. */
  claim(address: string): void;
  /** Tells all neighbours that this host has the address. */
  announce(address: string): void;
  /** Returns the answers that have arrived since the last call. */
  answers(): Answer[];
}

/** A host's statement that it has an address, or is about to add it. */
export interface Answer {
  readonly address: Buffer;
  readonly hardware: string;
  /** Whether the host is only probing for the address. */
  readonly isProbe: boolean;
}

// Constants of Linux. Its structures are in the host's byte order, which is little-endian on every supported platform.
const AF = { inet6: 10, packet: 17 } as const;
const SOCK = { datagram: 2, raw: 3 } as const;
const IPV6 = { level: 41, multicastHops: 18, multicastLoop: 19 } as const;
const ICMPV6 = { protocol: 58, solicitation: 135, advertisement: 136, headerBytes: 24 } as const;
const FLAG = { router: 0x80, override: 0x20 } as const;
const OPTION = { sourceHardware: 1, targetHardware: 2 } as const;
const ALL_NODES = 'ff02::1';
const BPF = { loadWord: 0x20, loadByte: 0x30, jumpIfEqual: 0x15, return: 0x06, ipHeader: -0x100000 } as const;

/**
 * Accepts advertisements, and the solicitations that `claim` sends to all nodes. A hop limit below 255 shows that a
 * packet has passed a router, which makes it invalid (RFC 4861, section 7.1.2).
 */
const DISCOVERY_FILTER: readonly FilterInstruction[] = [
  [BPF.loadByte, 0, 0, BPF.ipHeader + 7],
  [BPF.jumpIfEqual, 0, 6, 255],
  [BPF.loadByte, 0, 0, 0],
  [BPF.jumpIfEqual, 3, 0, ICMPV6.advertisement],
  [BPF.jumpIfEqual, 0, 3, ICMPV6.solicitation],
  // The last word of the destination. That of an ordinary solicitation begins with 0xff.
  [BPF.loadWord, 0, 0, BPF.ipHeader + 36],
  [BPF.jumpIfEqual, 0, 1, 1],
  [BPF.return, 0, 0, 0xffff],
  [BPF.return, 0, 0, 0],
];

/** Runs `use` with the protocol of an address family on one interface. @throws AgentError */
export async function withProtocol<T>(
  { isIpv6, on }: { readonly isIpv6: boolean; readonly on: NetworkInterface },
  use: (protocol: NeighbourProtocol) => T | Promise<T>,
): Promise<T> {
  let socket: RawSocket | undefined;
  try {
    socket = isIpv6
      ? new RawSocket(AF.inet6, SOCK.raw, ICMPV6.protocol)
      : new RawSocket(AF.packet, SOCK.datagram, 0);
    return await use(isIpv6 ? neighbourDiscovery(socket, on) : arp(socket, on));
  } catch (error) {
    if (!(error instanceof SocketError)) throw error;
    throw error.call === 'socket' && error.errno === constants.errno.EPERM
      ? new PermissionError('ARP and neighbour discovery require the capability CAP_NET_RAW')
      : new AgentError(`cannot use ARP or neighbour discovery: ${error.message}`);
  } finally {
    socket?.close();
  }
}

/** The probes and announcements of RFC 5227. */
function arp(socket: RawSocket, on: NetworkInterface): NeighbourProtocol {
  const own = hardwareBytes(on.address);
  const everyone = arpDestination(on.ifindex, hardwareBytes(on.broadcast));
  socket.bind(everyone);
  const { isInfiniband } = on;
  const request = (address: string, target: string) =>
    socket.send(arpRequest({ address, hardware: own, isInfiniband }, target), everyone);
  return {
    ask: (address) => request('0.0.0.0', address),
    claim: (address) => request('0.0.0.0', address),
    announce: (address) => request(address, address),
    answers: () =>
      socket.receive().map((packet) => {
        const sender = arpSender(packet, own.length);
        return { ...sender, hardware: hardwareText(sender.hardware) };
      }),
  };
}

/**
 * The solicitations and advertisements of RFC 4861. The kernel adds the checksum and the link-local source address.
 * The probe of duplicate address detection is not used, because it makes a host that is adding the address give it up.
 */
function neighbourDiscovery(socket: RawSocket, on: NetworkInterface): NeighbourProtocol {
  socket.setOption(IPV6.level, IPV6.multicastHops, Buffer.from([255, 0, 0, 0]));
  socket.setOption(IPV6.level, IPV6.multicastLoop, Buffer.alloc(4));
  socket.bindToDevice(on.ifname);
  socket.attachFilter(DISCOVERY_FILTER);
  const own = hardwareBytes(on.address);
  // The hardware address ends its option, whose length is a multiple of 8 bytes.
  const optionBytes = Math.ceil((own.length + 2) / 8) * 8;
  const send = (
    message: { type: number; flags: number; option: number },
    address: string,
    group: Uint8Array,
  ) => {
    const header = Buffer.from([message.type, 0, 0, 0, message.flags, 0, 0, 0]);
    const option = Buffer.alloc(optionBytes - own.length);
    option.set([message.option, optionBytes / 8]);
    // struct sockaddr_in6
    const to = Buffer.concat([Buffer.alloc(8), group, Buffer.alloc(4)]);
    to.writeUInt16LE(AF.inet6, 0);
    to.writeUInt32LE(on.ifindex, 24);
    socket.send(Buffer.concat([header, addressBytes(address), option, own]), to);
  };
  const solicitation = { type: ICMPV6.solicitation, flags: 0, option: OPTION.sourceHardware };
  const ask = (address: string) => {
    const group = addressBytes('ff02::1:ff00:0');
    group.set(addressBytes(address).subarray(13), 13);
    send(solicitation, address, group);
  };
  const allNodes = addressBytes(ALL_NODES);
  let isRouter: boolean | undefined;
  return {
    ask,
    claim(address) {
      ask(address);
      // A host joins the group of an address only when it adds the address.
      send(solicitation, address, allNodes);
    },
    announce(address) {
      // Without the router flag, neighbours would drop their routes through the address.
      isRouter ??= readFileSync(`/proc/sys/net/ipv6/conf/${on.ifname}/forwarding`, 'utf8').trim() !== '0';
      const flags = FLAG.override | (isRouter ? FLAG.router : 0);
      const message = { type: ICMPV6.advertisement, flags, option: OPTION.targetHardware };
      send(message, address, allNodes);
    },
    // A proxy does not set the override flag.
    answers: () =>
      socket
        .receive()
        .filter((packet) => packet[0] === ICMPV6.solicitation || (packet[4] ?? 0) & FLAG.override)
        .map((packet) => ({
          isProbe: packet[0] === ICMPV6.solicitation,
          address: packet.subarray(8, ICMPV6.headerBytes),
          hardware: hardwareText(
            packet.subarray(ICMPV6.headerBytes).subarray(optionBytes - own.length, optionBytes),
          ),
        })),
  };
}

function hardwareBytes(text = ''): Buffer {
  return Buffer.from(text.replaceAll(':', ''), 'hex');
}

function hardwareText(bytes: Buffer): string {
  return bytes.toString('hex').replace(/(..)(?!$)/g, '$1:');
}
