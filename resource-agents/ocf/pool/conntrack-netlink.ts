import { closeSync, read, writeSync } from 'node:fs';
import { constants } from 'node:os';
import { promisify } from 'node:util';
import { RawSocket, SocketError } from '@holdfast/executor/host';

// Constants of linux/netlink.h and linux/netfilter/nfnetlink_conntrack.h. Headers are in the host's byte order, which is
// little-endian on every supported platform, and ports are in network byte order.
const AF_NETLINK = 16;
const SOCK_RAW = 3;
const NETLINK_NETFILTER = 12;
const FAMILY = { 4: 2, 6: 10 } as const;
const MESSAGE = { error: 2, done: 3, get: 0x101, delete: 0x102 } as const;
const FLAG = { request: 0x1, acknowledge: 0x4, dump: 0x300 } as const;
const ENTRY = { original: 1, reply: 2, id: 12, zone: 18 } as const;
const TUPLE = { addresses: 1, protocol: 2 } as const;
const ADDRESS = { 4: { source: 1, destination: 2 }, 6: { source: 3, destination: 4 } } as const;
const PROTOCOL = { number: 1, sourcePort: 2, destinationPort: 3 } as const;
const IPPROTO_UDP = 17;
const HEADER_BYTES = 16;
const NETFILTER_HEADER_BYTES = 4;
const ATTRIBUTE_HEADER_BYTES = 4;
const ATTRIBUTE_TYPE_MASK = 0x3fff;

/** The kernel sends at most 32 KiB of a dump in one datagram. */
const DATAGRAM_BYTES = 64 * 1024;
/** Deletions per write. Their acknowledgements must fit into the socket's receive buffer. */
const BATCH_SIZE = 64;
/** Timeout for one scan of the conntrack table. It must be well below the timeout of a pool's stop. */
const TIMEOUT_MS = 5000;
const FAILURE = 'cannot delete stale UDP flows from the connection tracking table';

/** The endpoints of a UDP flow that decide whether it belongs to a service and to a server. */
export interface UdpFlow {
  readonly destination: string;
  readonly port: number;
  /** The address from which replies are expected. It is the destination if no NAT rule matched. */
  readonly replyAddress: string;
  readonly replyPort: number;
}

interface Message {
  readonly type: number;
  readonly payload: Buffer;
}

/**
 * Deletes the UDP entries of the kernel's connection tracking table that `isStale` selects. This uses netlink, so that
 * pools need no program that hosts rarely have installed. Requires CAP_NET_ADMIN. @throws Error
 */
export async function deleteUdpEntries(version: 4 | 6, isStale: (flow: UdpFlow) => boolean): Promise<void> {
  const deadlineMs = performance.now() + TIMEOUT_MS;
  const [listing, deleting] = [openSocket(), openSocket()];
  try {
    const batch: Buffer[] = [];
    writeSync(listing, request(MESSAGE.get, FLAG.dump, version, []));
    for await (const { type, payload } of messages(listing)) {
      if (type === MESSAGE.done || type === MESSAGE.error) {
        checkResult(payload);
        break;
      }
      if (performance.now() > deadlineMs) throw new Error(`${FAILURE}: timed out after ${TIMEOUT_MS} ms`);
      const entry = attributesIn(payload.subarray(NETFILTER_HEADER_BYTES));
      const flow = udpFlowOf(entry, version);
      // A flow always has an original tuple. A request without one would flush the whole table.
      if (!flow || !isStale(flow)) continue;
      const key = [ENTRY.original, ENTRY.zone, ENTRY.id].flatMap((each) => entry.get(each) ?? []);
      batch.push(request(MESSAGE.delete, FLAG.acknowledge, version, key));
      if (batch.length === BATCH_SIZE) await sendAll(deleting, batch.splice(0));
    }
    await sendAll(deleting, batch);
  } finally {
    closeSync(listing);
    closeSync(deleting);
  }
}

/** Sends requests in one write and checks the acknowledgement of each. */
async function sendAll(socket: number, requests: readonly Buffer[]): Promise<void> {
  let pending = requests.length;
  if (pending === 0) return;
  writeSync(socket, Buffer.concat(requests));
  for await (const { payload } of messages(socket)) {
    checkResult(payload);
    if (--pending === 0) return;
  }
}

/** Node cannot create a netlink socket, but can read and write one. The kernel answers at once, so it never blocks. */
function openSocket(): number {
  try {
    return new RawSocket(AF_NETLINK, SOCK_RAW, NETLINK_NETFILTER).descriptor;
  } catch (error) {
    throw error instanceof SocketError ? failure(error.errno) : error;
  }
}

function request(type: number, flags: number, version: 4 | 6, attributes: readonly Buffer[]): Buffer {
  const message = Buffer.concat([Buffer.alloc(HEADER_BYTES + NETFILTER_HEADER_BYTES), ...attributes]);
  message.writeUInt32LE(message.length, 0);
  message.writeUInt16LE(type, 4);
  message.writeUInt16LE(FLAG.request | flags, 6);
  message.writeUInt8(FAMILY[version], HEADER_BYTES);
  return message;
}

/** Yields the kernel's messages. Each is valid only until the next one is requested. */
async function* messages(socket: number): AsyncGenerator<Message> {
  const buffer = Buffer.alloc(DATAGRAM_BYTES);
  for (;;) {
    const { bytesRead } = await promisify(read)(socket, buffer, 0, buffer.length, null);
    yield* messagesIn(buffer.subarray(0, bytesRead));
  }
}

/** Splits a datagram into its messages. */
export function* messagesIn(datagram: Buffer): Generator<Message> {
  for (const message of split(datagram, HEADER_BYTES, 4))
    yield { type: message.readUInt16LE(4), payload: message.subarray(HEADER_BYTES, message.readUInt32LE()) };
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

/** Splits a list of attributes by type. Each keeps its header and padding, so that it can be sent back. */
export function attributesIn(list: Buffer | undefined): Map<number, Buffer> {
  const attributes = new Map<number, Buffer>();
  for (const attribute of list ? split(list, ATTRIBUTE_HEADER_BYTES, 2) : [])
    attributes.set(attribute.readUInt16LE(2) & ATTRIBUTE_TYPE_MASK, attribute);
  return attributes;
}

export function udpFlowOf(entry: ReadonlyMap<number, Buffer>, version: 4 | 6): UdpFlow | undefined {
  const field = (tuple: number, part: number, type: number) =>
    contentOf(attributesIn(contentOf(attributesIn(contentOf(entry.get(tuple))).get(part))).get(type));
  if (field(ENTRY.original, TUPLE.protocol, PROTOCOL.number)?.[0] !== IPPROTO_UDP) return undefined;
  return {
    destination: addressText(field(ENTRY.original, TUPLE.addresses, ADDRESS[version].destination)),
    port: portOf(field(ENTRY.original, TUPLE.protocol, PROTOCOL.destinationPort)),
    replyAddress: addressText(field(ENTRY.reply, TUPLE.addresses, ADDRESS[version].source)),
    replyPort: portOf(field(ENTRY.reply, TUPLE.protocol, PROTOCOL.sourcePort)),
  };
}

function contentOf(attribute: Buffer | undefined): Buffer | undefined {
  return attribute?.subarray(ATTRIBUTE_HEADER_BYTES, attribute.readUInt16LE());
}

function portOf(bytes: Buffer | undefined): number {
  if (bytes && bytes.length < 2) throw malformed();
  return bytes?.readUInt16BE() ?? 0;
}

function addressText(bytes: Buffer = Buffer.alloc(0)): string {
  return bytes.length === 4 ? bytes.join('.') : bytes.toString('hex').replace(/(.{4})(?!$)/g, '$1:');
}

function aligned(length: number): number {
  return (length + 3) & ~3;
}

/** Throws if the kernel reports an error. An entry that has expired in the meantime is no error. */
function checkResult(payload: Buffer): void {
  const errno = -payload.readInt32LE();
  if (errno !== 0 && errno !== constants.errno.ENOENT) throw failure(errno);
}

function failure(errno: number): Error {
  const [name = errno] = Object.entries(constants.errno).find(([, value]) => value === errno) ?? [];
  return new Error(`${FAILURE} (nf_conntrack_netlink): ${name}`);
}

function malformed(): Error {
  return new Error(`${FAILURE}: a netlink message is malformed`);
}
