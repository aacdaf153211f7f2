import { closeSync, read, writeSync } from 'node:fs';
import { constants } from 'node:os';
import { promisify } from 'node:util';
import { SocketError } from '@holdfast/executor/host';
import {
  addressText,
  attributesIn,
  contentOf,
  DATAGRAM_BYTES,
  FAMILY,
  FLAG,
  LAST,
  type Message,
  malformed,
  messagesIn,
  openNetlink,
  request,
} from '../../shared/network/netlink.ts';

// Constants of linux/netfilter/nfnetlink_conntrack.h. Ports are in network byte order.
const NETLINK_NETFILTER = 12;
const MESSAGE = { get: 0x101, delete: 0x102 } as const;
const ENTRY = { original: 1, reply: 2, id: 12, zone: 18 } as const;
const TUPLE = { addresses: 1, protocol: 2 } as const;
const ADDRESS = { 4: { source: 1, destination: 2 }, 6: { source: 3, destination: 4 } } as const;
const PROTOCOL = { number: 1, sourcePort: 2, destinationPort: 3 } as const;
const IPPROTO_UDP = 17;
const NETFILTER_HEADER_BYTES = 4;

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

/**
 * Deletes the UDP entries of the kernel's connection tracking table that `isStale` selects. This uses netlink, so that
 * pools need no program that hosts rarely have installed. Requires CAP_NET_ADMIN. @throws Error
 */
export async function deleteUdpEntries(version: 4 | 6, isStale: (flow: UdpFlow) => boolean): Promise<void> {
  const deadlineMs = performance.now() + TIMEOUT_MS;
  const [listing, deleting] = [openSocket(), openSocket()];
  try {
    const batch: Buffer[] = [];
    writeSync(listing, conntrackRequest(MESSAGE.get, FLAG.dump, version, []));
    for await (const { type, payload } of messages(listing)) {
      if (type === LAST.done || type === LAST.error) {
        checkResult(payload);
        break;
      }
      if (performance.now() > deadlineMs) throw new Error(`${FAILURE}: timed out after ${TIMEOUT_MS} ms`);
      const entry = attributesIn(payload.subarray(NETFILTER_HEADER_BYTES));
      const flow = udpFlowOf(entry, version);
      // A flow always has an original tuple. A request without one would flush the whole table.
      if (!flow || !isStale(flow)) continue;
      const key = [ENTRY.original, ENTRY.zone, ENTRY.id].flatMap((each) => entry.get(each) ?? []);
      batch.push(conntrackRequest(MESSAGE.delete, FLAG.acknowledge, version, key));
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

function openSocket(): number {
  try {
    return openNetlink(NETLINK_NETFILTER).descriptor;
  } catch (error) {
    throw error instanceof SocketError ? failure(error.errno) : error;
  }
}

function conntrackRequest(
  type: number,
  flags: number,
  version: 4 | 6,
  attributes: readonly Buffer[],
): Buffer {
  return request(type, flags, [Buffer.from([FAMILY[version], 0, 0, 0]), ...attributes]);
}

/** Yields the kernel's messages. Each is valid only until the next one is requested. */
async function* messages(socket: number): AsyncGenerator<Message> {
  const buffer = Buffer.alloc(DATAGRAM_BYTES);
  for (;;) {
    const { bytesRead } = await promisify(read)(socket, buffer, 0, buffer.length, null);
    yield* messagesIn(buffer.subarray(0, bytesRead));
  }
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

function portOf(bytes: Buffer | undefined): number {
  if (bytes && bytes.length < 2) throw malformed();
  return bytes?.readUInt16BE() ?? 0;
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
