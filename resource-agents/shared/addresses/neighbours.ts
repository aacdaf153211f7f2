import { setTimeout as sleep } from 'node:timers/promises';
import { addressBytes } from '@holdfast/model';
import type { NetworkInterface } from '../network/network.ts';
import { type Answer, type NeighbourProtocol, withProtocol } from './neighbour-protocols.ts';

export interface AddressOnInterface {
  readonly address: string;
  readonly on: NetworkInterface;
}

/** An address that another host has, and the hardware address of that host. */
export interface Conflict extends AddressOnInterface {
  readonly hardware: string;
}

/** The result of a probe of several addresses. */
export interface ProbeResult {
  /** The first answers. Other addresses may be in use too. */
  readonly conflicts: readonly Conflict[];
  /** The addresses for which this host could not ask, with the reason. */
  readonly unasked: readonly (AddressOnInterface & { readonly error: Error })[];
}

/** The addresses of one family on one interface, which share a socket. */
interface Link {
  readonly on: NetworkInterface;
  readonly isIpv6: boolean;
  readonly addresses: string[];
}

/** Requests of one probe, and the time that each is given. On the same network a reply takes a few milliseconds. */
const REQUESTS = 3;
const REQUEST_MS = 50;
const POLL_MS = 10;

/**
 * Sends a gratuitous ARP request or an unsolicited neighbour advertisement for each address.
 * @throws AgentError if that fails on an interface, after the others have been served
 */
export async function announceOnce(targets: readonly AddressOnInterface[]): Promise<void> {
  await Promise.all(
    linksOf(targets).map((link) =>
      withProtocol(link, (protocol) => {
        for (const address of link.addresses) protocol.announce(address);
      }),
    ),
  );
}

/**
 * Asks for all addresses at once whether another host has them. A proxy ARP router does not count.
 * @param isClaim whether this host will add the addresses. If another host claims one at the same time (RFC 5227,
 * section 2.1.1), the host with the lower hardware address gets it, because both giving way would leave it to none.
 */
export async function findOtherHolder(
  targets: readonly AddressOnInterface[],
  interfaces: readonly NetworkInterface[],
  { isClaim }: { readonly isClaim: boolean },
): Promise<ProbeResult> {
  const unasked: ProbeResult['unasked'][number][] = [];
  const conflicts = await Promise.all(
    linksOf(targets).map((link) =>
      withProtocol(link, (protocol) => probeLink(protocol, link, interfaces, isClaim)).catch(
        (error: Error) => {
          unasked.push(...link.addresses.map((address) => ({ address, on: link.on, error })));
          return [];
        },
      ),
    ),
  );
  return { conflicts: conflicts.flat(), unasked };
}

function linksOf(targets: readonly AddressOnInterface[]): Link[] {
  const links = new Map<string, Link>();
  for (const { address, on } of targets) {
    const isIpv6 = address.includes(':');
    const key = `${on.ifname} ${isIpv6}`;
    const link = links.get(key) ?? { on, isIpv6, addresses: [] };
    links.set(key, link);
    link.addresses.push(address);
  }
  return [...links.values()].filter(({ on }) => on.hasNeighbours);
}

async function probeLink(
  protocol: NeighbourProtocol,
  { on, isIpv6, addresses }: Link,
  interfaces: readonly NetworkInterface[],
  isClaim: boolean,
): Promise<Conflict[]> {
  // With several interfaces on one network, this host answers its own requests.
  const ignored = new Set(interfaces.map((each) => each.address));
  const byBytes = new Map(
    addresses.map((address) => [Buffer.from(addressBytes(address)).toString('hex'), address]),
  );
  const own = on.addr_info.find(({ local }) => !local.includes(':') && !addresses.includes(local))?.local;
  const control = isIpv6 ? undefined : own;
  const controlBytes = control === undefined ? undefined : Buffer.from(addressBytes(control));
  const candidates = new Map<string, Conflict>();
  for (let request = 0; request < REQUESTS; request++) {
    // A host that also answers for this host's own address is a proxy. Asked last, its answer might not fit the queue.
    const isChecking = control !== undefined && candidates.size > 0;
    if (isChecking) protocol.ask(control);
    for (const address of addresses) protocol[isClaim ? 'claim' : 'ask'](address);
    const checked = control === undefined ? candidates : new Map(candidates);
    await listen(protocol, ({ address: bytes, hardware, isProbe }) => {
      if (isProbe && !(isClaim && hardware < (on.address ?? ''))) return false;
      if (!isProbe && controlBytes?.equals(bytes)) ignored.add(hardware);
      const address = byBytes.get(bytes.toString('hex'));
      const key = `${hardware} ${address}`;
      if (address === undefined || ignored.has(hardware) || candidates.has(key)) return false;
      candidates.set(key, { address, on, hardware });
      return !isChecking;
    });
    const conflicts = [...(request === REQUESTS - 1 ? candidates : checked).values()].filter(
      ({ hardware }) => !ignored.has(hardware),
    );
    if (conflicts.length > 0) return conflicts;
  }
  return [];
}

/** Passes on answers for the time of one request, or until `onAnswer` returns true. */
async function listen(protocol: NeighbourProtocol, onAnswer: (answer: Answer) => boolean): Promise<void> {
  const endMs = performance.now() + REQUEST_MS;
  let isDone = false;
  // The answers are read at least once, however long an overloaded host has paused this process.
  do {
    await sleep(Math.max(1, Math.min(POLL_MS, endMs - performance.now() + 1)));
    for (const answer of protocol.answers()) isDone = onAnswer(answer) || isDone;
  } while (!isDone && performance.now() < endMs);
}
