// The framing of linux/netlink.h. Headers are in the host's byte order, which is little-endian on every supported
// platform.
import { RawSocket } from '@holdfast/executor/host';

const AF_NETLINK = 16;
const SOCK_RAW = 3;
const HEADER_BYTES = 16;
const ATTRIBUTE_HEADER_BYTES = 4;
const ATTRIBUTE_TYPE_MASK = 0x3fff;

export const FAMILY = { 4: 2, 6: 10 } as const;
/** The types of the messages that end a response. Each begins with a negative error number, or with 0. */
export const LAST = { error: 2, done: 3 } as const;
export const FLAG = {
  request: 0x1,
  acknowledge: 0x4,
  interrupted: 0x10,
  dump: 0x300,
  createNew: 0x600,
} as const;
/** The kernel sends at most 32 KiB of a dump in one datagram. */
export const DATAGRAM_BYTES = 64 * 1024;

export interface Message {
  readonly type: number;
  readonly flags: number;
  readonly payload: Buffer;
}

/** Node cannot create a netlink socket, but can read and write one. The kernel answers at once. @throws SocketError */
export function openNetlink(protocol: number): RawSocket {
  return new RawSocket(AF_NETLINK, SOCK_RAW, protocol);
}

export function request(type: number, flags: number, parts: readonly Uint8Array[]): Buffer {
  const message = Buffer.concat([Buffer.alloc(HEADER_BYTES), ...parts]);
  message.writeUInt32LE(message.length, 0);
  message.writeUInt16LE(type, 4);
  message.writeUInt16LE(FLAG.request | flags, 6);
  return message;
}

export function attribute(type: number, content: Uint8Array): Buffer {
  const length = ATTRIBUTE_HEADER_BYTES + content.length;
  const bytes = Buffer.alloc(aligned(length));
  bytes.writeUInt16LE(length, 0);
  bytes.writeUInt16LE(type, 2);
  bytes.set(content, ATTRIBUTE_HEADER_BYTES);
  return bytes;
}

/** Splits a datagram into its messages. */
export function* messagesIn(datagram: Buffer): Generator<Message> {
  for (const message of split(datagram, HEADER_BYTES, 4)) {
    const payload = message.subarray(HEADER_BYTES, message.readUInt32LE());
    yield { type: message.readUInt16LE(4), flags: message.readUInt16LE(6), payload };
  }
}

/** Splits a list of attributes by type. Each keeps its header and padding, so that it can be sent back. */
export function attributesIn(list: Buffer | undefined): Map<number, Buffer> {
  const attributes = new Map<number, Buffer>();
  for (const each of list ? split(list, ATTRIBUTE_HEADER_BYTES, 2) : [])
    attributes.set(each.readUInt16LE(2) & ATTRIBUTE_TYPE_MASK, each);
  return attributes;
}

export function contentOf(whole: Buffer | undefined): Buffer | undefined {
  return whole?.subarray(ATTRIBUTE_HEADER_BYTES, whole.readUInt16LE());
}

/** Writes an IPv6 address in full. */
export function addressText(bytes: Buffer = Buffer.alloc(0)): string {
  return bytes.length === 4 ? bytes.join('.') : bytes.toString('hex').replace(/(.{4})(?!$)/g, '$1:');
}

export function malformed(): Error {
  return new Error('a netlink message is malformed');
}

/** Splits messages or attributes, each of which begins with its length. They keep their padding. @throws Error */
function* split(list: Buffer, headerBytes: number, lengthBytes: 2 | 4): Generator<Buffer> {
  for (let at = 0; at < list.length;) {
    const length = at + headerBytes <= list.length ? list.readUIntLE(at, lengthBytes) : 0;
    if (length < headerBytes || at + length > list.length) throw malformed();
    yield list.subarray(at, at + aligned(length));
    at += aligned(length);
  }
}

function aligned(length: number): number {
  return (length + 3) & ~3;
}
