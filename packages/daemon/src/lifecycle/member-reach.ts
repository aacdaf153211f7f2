import type { LinkState, Transport, TransportPeer } from '@holdfast/ports';
import { type MemberReach, STANDING_PROTOCOL } from '@holdfast/protocol';

/** Interval at which a ping checks whether the peer's links are still up. */
const LINK_POLL_MS = 200;

/** Returns the addresses of all nodes, this one first, and which links to them are up. */
export function memberReach(
  self: Pick<TransportPeer, 'name' | 'addresses'>,
  others: readonly TransportPeer[],
  links: readonly LinkState[],
): readonly MemberReach[] {
  const isUp = (name: string, link: number) =>
    links.some((each) => each.peer === name && each.link === link && each.connected);
  const reached = others.map(({ name, addresses }): MemberReach => {
    return { name, addresses, connected: addresses.map((_, link) => isUp(name, link)) };
  });
  return [{ name: self.name, addresses: self.addresses, connected: [] }, ...reached];
}

/**
 * Returns whether a peer's daemon responds to a request. Gives up before the timeout once all links to it are down.
 * The request is the identity query, which older versions also serve and which has no side effects.
 */
export async function pingPeer(
  transport: Pick<Transport, 'request' | 'links'>,
  to: string,
  timeoutMs: number,
): Promise<boolean> {
  const isLinked = () => transport.links().some(({ peer, connected }) => peer === to && connected);
  if (!isLinked()) return false;
  const lost = new AbortController();
  const poll = setInterval(() => {
    if (!isLinked()) lost.abort();
  }, LINK_POLL_MS);
  try {
    const bytes = new TextEncoder().encode('0');
    await transport.request({ to, protocol: STANDING_PROTOCOL, bytes, timeoutMs, signal: lost.signal });
    return true;
  } catch {
    return false;
  } finally {
    clearInterval(poll);
  }
}
