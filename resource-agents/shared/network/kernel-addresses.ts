// The interfaces and addresses of the host, through the routing netlink of linux/rtnetlink.h and linux/if_addr.h.
// Running `ip` instead would take several times as long as all the rest of a start or a monitor.
import { closeSync, readSync, writeSync } from 'node:fs';
import { constants } from 'node:os';
import { setTimeout as sleep } from 'node:timers/promises';
import { getSystemErrorMessage } from 'node:util';
import { type AgentContext, AgentError, PermissionError } from '@holdfast/agent-sdk';
import { addressBytes, type VirtualIp } from '@holdfast/model';
import {
  addressText,
  attribute,
  attributesIn,
  contentOf,
  DATAGRAM_BYTES,
  FAMILY,
  FLAG,
  LAST,
  type Message,
  messagesIn,
  openNetlink,
  request,
} from './netlink.ts';
import { canonicalAddress, type InterfaceAddress, type NetworkInterface } from './network.ts';

const NETLINK_ROUTE = 0;
const OPTION = { level: 270, shortErrors: 10, errorTexts: 11 } as const;
/** An error has its number and the header of the request, and then the attribute with its text. */
const ERROR = { headerBytes: 20, text: 1 } as const;
const MESSAGE = { getLink: 18, newAddress: 20, deleteAddress: 21, getAddress: 22 } as const;
const LINK = {
  headerBytes: 16,
  hardware: 1,
  broadcast: 2,
  name: 3,
  filter: 29,
  withoutStatistics: 8,
} as const;
const LINK_FLAG = { up: 0x1, loopback: 0x8, pointToPoint: 0x10, running: 0x40, noArp: 0x80 } as const;
const ARPHRD_INFINIBAND = 32;
const ADDRESS = {
  headerBytes: 8,
  peer: 1,
  local: 2,
  label: 3,
  broadcast: 4,
  lifetimes: 6,
  flags: 8,
} as const;
const ADDRESS_FLAG = {
  secondary: 0x1,
  noDad: 0x2,
  dadFailed: 0x8,
  tentative: 0x40,
  permanent: 0x80,
  noPrefixRoute: 0x200,
} as const;
const SCOPE: Readonly<Record<string, number>> = { global: 0, site: 200, link: 253, host: 254 };
const FOREVER = 0xffff_ffff;

const RETRY_MS = 20;
/** The part of an operation's timeout that is left for reporting. */
const RESERVE_MS = 1000;

/** A request to the kernel. */
export interface AddressChange {
  readonly description: string;
  readonly message: Buffer;
  /** The error numbers which mean that there was nothing to do. */
  readonly doneErrors: readonly number[];
}

/** Returns all interfaces with all their addresses. @throws AgentError */
export async function listAddresses(context: AgentContext): Promise<NetworkInterface[]> {
  const filter = attribute(LINK.filter, words(LINK.withoutStatistics));
  for (;;) {
    const [links = [], addresses = []] = withKernel((ask) =>
      [
        request(MESSAGE.getLink, FLAG.dump, [Buffer.alloc(LINK.headerBytes), filter]),
        request(MESSAGE.getAddress, FLAG.dump, [Buffer.alloc(ADDRESS.headerBytes)]),
      ].map(ask),
    );
    for (const response of [links, addresses]) {
      const refusal = refusalOf({ description: 'list the addresses', doneErrors: [] }, response);
      if (refusal) throw refusal;
    }
    // The kernel may skip entries if others are deleted during a listing.
    if (![...links, ...addresses].some(({ flags }) => flags & FLAG.interrupted)) {
      const payloads = (all: Message[]) => all.slice(0, -1).map(({ payload }) => payload);
      const isIp = (payload: Buffer) => payload[0] === FAMILY[4] || payload[0] === FAMILY[6];
      const byLink = Map.groupBy(payloads(addresses).filter(isIp), (payload) => payload.readInt32LE(4));
      return payloads(links).map((link) => interfaceOf(link, byLink.get(link.readInt32LE(4)) ?? []));
    }
    if (context.remainingMs < RESERVE_MS)
      throw new AgentError('the addresses of this host keep changing, so no complete listing could be made');
    await sleep(RETRY_MS);
  }
}

/** Applies every change that the kernel accepts. @throws AgentError for the first that it refuses */
export function applyChanges(changes: readonly AddressChange[]): void {
  const [refusal] = withKernel((ask) =>
    changes.flatMap((change) => refusalOf(change, ask(change.message)) ?? []),
  );
  if (refusal) throw refusal;
}

/** @param needsDad whether the kernel is to check that no other host has an IPv6 address */
export function addition(
  ip: VirtualIp,
  prefix: number,
  on: NetworkInterface,
  needsDad: boolean,
): AddressChange {
  const { address, label, scope, peer = address, noprefixroute, preferredLifetime = '0' } = ip;
  const isIpv6 = address.includes(':');
  const flags =
    (isIpv6 && !needsDad ? ADDRESS_FLAG.noDad : 0) | (noprefixroute ? ADDRESS_FLAG.noPrefixRoute : 0);
  const preferred = preferredLifetime === 'forever' ? FOREVER : Math.min(Number(preferredLifetime), FOREVER);
  const broadcast = isIpv6 ? undefined : broadcastOf(ip.broadcast, peer, prefix);
  const parts = [
    ...identityOf(
      address,
      peer,
      prefix,
      on,
      SCOPE[scope ?? (address.startsWith('127.') ? 'host' : 'global')],
    ),
    attribute(ADDRESS.flags, words(flags)),
    ...(isIpv6 ? [attribute(ADDRESS.lifetimes, words(preferred, FOREVER, 0, 0))] : []),
    ...(broadcast ? [attribute(ADDRESS.broadcast, broadcast)] : []),
    ...(label === undefined ? [] : [attribute(ADDRESS.label, Buffer.from(`${label}\0`))]),
  ];
  return {
    description: `add ${address} to ${on.ifname}`,
    message: request(MESSAGE.newAddress, FLAG.acknowledge | FLAG.createNew, parts),
    doneErrors: [constants.errno.EEXIST],
  };
}

/** A concurrent stop under an old name of the resource may have removed the address already. */
export function deletion(listed: InterfaceAddress, on: NetworkInterface): AddressChange {
  const { local, address: peer = local, prefixlen } = listed;
  return {
    description: `remove ${local} from ${on.ifname}`,
    message: request(MESSAGE.deleteAddress, FLAG.acknowledge, identityOf(local, peer, prefixlen, on)),
    doneErrors: [constants.errno.EADDRNOTAVAIL, constants.errno.ENODEV],
  };
}

/** The kernel matches an address together with its peer, which is the address itself on an ordinary network. */
function identityOf(
  local: string,
  peer: string,
  prefix: number,
  on: NetworkInterface,
  scope = 0,
): Uint8Array[] {
  return [
    Buffer.from([FAMILY[local.includes(':') ? 6 : 4], prefix, 0, scope]),
    words(on.ifindex),
    attribute(ADDRESS.local, addressBytes(local)),
    attribute(ADDRESS.peer, addressBytes(peer)),
  ];
}

/** `+` sets the host bits and `-` clears them. A subnet of one or two addresses has no broadcast address. */
function broadcastOf(given = 'none', address: string, prefix: number): Uint8Array | undefined {
  if (given !== '+' && given !== '-') return given === 'none' ? undefined : addressBytes(given);
  if (prefix > 30) return undefined;
  return addressBytes(address).map((byte, at) => {
    const hostBits = 0xff >> Math.min(8, Math.max(0, prefix - 8 * at));
    return given === '+' ? byte | hostBits : byte & ~hostBits;
  });
}

function interfaceOf(link: Buffer, addresses: readonly Buffer[]): NetworkInterface {
  const attributes = attributesIn(link.subarray(LINK.headerBytes));
  const flags = link.readUInt32LE(8);
  const hardware = (type: number) =>
    contentOf(attributes.get(type))
      ?.toString('hex')
      .replace(/(..)(?!$)/g, '$1:');
  return {
    ifname: textOf(attributes.get(LINK.name)),
    ifindex: link.readInt32LE(4),
    isInfiniband: link.readUInt16LE(2) === ARPHRD_INFINIBAND,
    isUp: (flags & LINK_FLAG.up) !== 0,
    hasCarrier: (flags & LINK_FLAG.running) !== 0,
    hasNeighbours: (flags & (LINK_FLAG.noArp | LINK_FLAG.loopback | LINK_FLAG.pointToPoint)) === 0,
    address: hardware(LINK.hardware),
    broadcast: hardware(LINK.broadcast),
    addr_info: addresses.map(addressOf),
  };
}

function addressOf(payload: Buffer): InterfaceAddress {
  const attributes = attributesIn(payload.subarray(ADDRESS.headerBytes));
  const read = (type: number) => {
    const text = addressText(contentOf(attributes.get(type)));
    return text.includes(':') ? (canonicalAddress(text) ?? text) : text;
  };
  // An IPv6 address without a peer has only the peer's attribute.
  const peer = read(ADDRESS.peer);
  const local = read(ADDRESS.local) || peer;
  const has = (flag: number) => (payload.readUInt8(2) & flag) !== 0;
  return {
    local,
    ...(peer !== local && { address: peer || '0.0.0.0' }),
    prefixlen: payload.readUInt8(1),
    tentative: has(ADDRESS_FLAG.tentative),
    dadfailed: has(ADDRESS_FLAG.dadFailed),
    dynamic: !has(ADDRESS_FLAG.permanent),
    secondary: payload[0] === FAMILY[4] && has(ADDRESS_FLAG.secondary),
  };
}

/** Provides a function that sends a request, and returns the messages of the response including the last. */
function withKernel<T>(use: (ask: (message: Buffer) => Message[]) => T): T {
  let descriptor: number | undefined;
  try {
    const socket = openNetlink(NETLINK_ROUTE);
    descriptor = socket.descriptor;
    for (const name of [OPTION.shortErrors, OPTION.errorTexts])
      socket.setOption(OPTION.level, name, words(1));
    const buffer = Buffer.allocUnsafe(DATAGRAM_BYTES);
    return use((message) => {
      writeSync(socket.descriptor, message);
      const messages: Message[] = [];
      for (;;) {
        const datagram = Buffer.from(buffer.subarray(0, readSync(socket.descriptor, buffer)));
        messages.push(...messagesIn(datagram));
        const last = messages.at(-1);
        if (last?.type === LAST.done || last?.type === LAST.error) return messages;
      }
    });
  } catch (error) {
    throw new AgentError(`cannot ask the kernel about its addresses: ${(error as Error).message}`);
  } finally {
    if (descriptor !== undefined) closeSync(descriptor);
  }
}

function refusalOf(
  { description, doneErrors }: Omit<AddressChange, 'message'>,
  response: readonly Message[],
): AgentError | undefined {
  const { type, payload } = response.at(-1) as Message;
  const errno = -payload.readInt32LE();
  if (errno === 0 || doneErrors.includes(errno)) return undefined;
  const details = attributesIn(type === LAST.error ? payload.subarray(ERROR.headerBytes) : undefined);
  const message = `cannot ${description}: ${textOf(details.get(ERROR.text)) || getSystemErrorMessage(-errno)}`;
  return errno === constants.errno.EPERM ? new PermissionError(message) : new AgentError(message);
}

function textOf(whole: Buffer | undefined): string {
  return contentOf(whole)?.toString().replace(/\0$/, '') ?? '';
}

function words(...values: readonly number[]): Buffer {
  return Buffer.from(Uint32Array.from(values).buffer);
}
