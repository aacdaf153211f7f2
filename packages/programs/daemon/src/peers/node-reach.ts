import type { LinkState, TransportPeer } from '@holdfast/ports';
import { type MemberReach, STANDING_PROTOCOL } from '@holdfast/protocol';
import type { RequestRelay } from './request-relay.ts';

/** Interval at which a ping checks whether the peer's links are still up. */
const LINK_POLL_MS = 200;

/** Returns the addresses of all nodes, this one first, and which links to them are up. */
export function nodeReach(
  self: Pick<TransportPeer, 'name' | 'addresses'>,
  others: readonly TransportPeer[],
  links: readonly LinkState[],
): readonly MemberReach[] {
  const isUp = (name: string, link: number) =>
    links.some((each) => each.peer === name && each.link === link && each.connected);
  const reached = others.map(({ name, addresses, contact }): MemberReach => {
    const connected = addresses.map((_, link) => isUp(name, link));
    return { name, addresses, connected, ...(contact === undefined ? {} : { indirect: true }) };
  });
  return [{ name: self.name, addresses: self.addresses, connected: [] }, ...reached];
}

/**
 * Returns whether a peer's daemon responds to a request. Gives up before the timeout once all links to it are down.
 * The request is the identity query, which has no side effects.
 */
export async function pingPeer(
  relay: Pick<RequestRelay, 'request' | 'isIndirect'>,
  links: () => readonly LinkState[],
  to: string,
  timeoutMs: number,
): Promise<boolean> {
  const isLinked = () => relay.isIndirect(to) || linkedPeers(links()).includes(to);
  if (!isLinked()) return false;
  const lost = new AbortController();
  const poll = setInterval(() => {
    if (!isLinked()) lost.abort();
  }, LINK_POLL_MS);
  try {
    const bytes = new TextEncoder().encode('0');
    await relay.request({ to, protocol: STANDING_PROTOCOL, bytes, timeoutMs, signal: lost.signal });
    return true;
  } catch {
    return false;
  } finally {
    clearInterval(poll);
  }
}

/** Returns the peers that have a link that is up. */
export function linkedPeers(links: readonly LinkState[]): string[] {
  return [...new Set(links.flatMap(({ peer, connected }) => (connected ? peer : [])))];
}

/** Returns the peers that have a connected link on which their datagrams do not arrive. */
export function peersWithoutDatagrams(links: readonly LinkState[]): string[] {
  return linkedPeers(links.filter(({ areDatagramsBlocked }) => areDatagramsBlocked));
}

/** Returns the peers that have a connected link on which large packets do not reach them. */
export function peersBehindSmallMtu(links: readonly LinkState[]): string[] {
  return linkedPeers(links.filter(({ losesLargePackets }) => losesLargePackets));
}

/** Returns the nodes that are asked about this node's identity: those that monitor it, and those being searched. */
export function identityWitnesses(members: readonly TransportPeer[]): TransportPeer[] {
  return members.filter(({ contact }) => contact !== 'passive');
}
