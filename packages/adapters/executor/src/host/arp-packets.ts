import { addressBytes } from '@holdfast/model';

// Constants of Linux and RFC 826. Structures of Linux are little-endian on every supported platform.
const AF_PACKET = 17;
const ETHERTYPE = { ipv4: 0x800, arp: 0x806 } as const;
const ARP = { ethernet: 1, infiniband: 32, request: 1, headerBytes: 8 } as const;

/** What an ARP packet says about its sender. A request shows as well as a reply that the sender has an address. */
export interface ArpSender {
  /** The address that the sender has, or is probing for. */
  readonly address: Buffer;
  readonly hardware: Buffer;
  readonly isProbe: boolean;
}

/** Returns the `struct sockaddr_ll` for ARP packets to a hardware address on an interface. */
export function arpDestination(interfaceIndex: number, hardware: Buffer): Buffer {
  const address = Buffer.concat([Buffer.alloc(12), hardware, Buffer.alloc(2)]);
  address.writeUInt16LE(AF_PACKET, 0);
  address.writeUInt16BE(ETHERTYPE.arp, 2);
  address.writeInt32LE(interfaceIndex, 4);
  address.writeUInt8(hardware.length, 11);
  return address;
}

/** Returns a request for the IPv4 address `target`. */
export function arpRequest(
  from: { readonly address: string; readonly hardware: Buffer; readonly isInfiniband?: boolean },
  target: string,
): Buffer {
  const { address, hardware, isInfiniband } = from;
  const header = Buffer.from([0, 0, 0, 0, hardware.length, 4, 0, ARP.request]);
  header.writeUInt16BE(isInfiniband ? ARP.infiniband : ARP.ethernet, 0);
  header.writeUInt16BE(ETHERTYPE.ipv4, 2);
  return Buffer.concat([
    header,
    hardware,
    addressBytes(address),
    Buffer.alloc(hardware.length),
    addressBytes(target),
  ]);
}

/** Reads a packet of a link whose hardware addresses have `hardwareBytes`. A truncated packet gives truncated fields. */
export function arpSender(packet: Buffer, hardwareBytes: number): ArpSender {
  const senderAt = ARP.headerBytes + hardwareBytes;
  const isProbe = packet.subarray(senderAt, senderAt + 4).every((byte) => byte === 0);
  const at = isProbe ? senderAt + 4 + hardwareBytes : senderAt;
  return {
    address: packet.subarray(at, at + 4),
    hardware: packet.subarray(ARP.headerBytes, senderAt),
    isProbe,
  };
}
