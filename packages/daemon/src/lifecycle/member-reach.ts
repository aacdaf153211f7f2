import type { LinkState, TransportPeer } from '@holdfast/ports';
import type { MemberReach } from '@holdfast/protocol';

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
