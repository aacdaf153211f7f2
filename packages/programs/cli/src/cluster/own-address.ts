// Chooses the address of a cluster link. A host that migrates from Pacemaker or keepalived may hold a virtual IP, and
// a link on that address would fail as soon as the address moves.
import { isIP } from 'node:net';
import { HoldfastError } from '@holdfast/model';
import {
  type DefaultRoute,
  isInSubnet,
  isSameSubnet,
  type LocalAddress,
  type RouteTowards,
} from './local-addresses.ts';

/** Matches the interfaces of local containers and virtual machines, which lead to no other host. */
const VIRTUAL_INTERFACE = /^(docker|br-|virbr|veth|cni|flannel|podman|lxc|lxd)/;

/**
 * Returns the address for a new cluster: the one on the default route, or else the first of another interface, IPv4
 * before IPv6. @throws HoldfastError USAGE if there is none, or if it could be a virtual IP
 */
export function firstOwnAddress(all: readonly LocalAddress[], route: DefaultRoute | undefined): string {
  if (all.length === 0) refuse('this host has no IP address: configure one, or use --address IP');
  const onRoute = all.filter((each) => each.interface === route?.interface && isIP(each.address) === 4);
  if (onRoute.length > 0) return choose(onRoute, route?.gateway);
  const rank = ({ address, interface: name }: LocalAddress): number =>
    (name === route?.interface ? 0 : 2) + (isIP(address) === 4 ? 0 : 1);
  const physical = all.filter((each) => rank(each) < 2 || !VIRTUAL_INTERFACE.test(each.interface));
  const ranked = (physical.length > 0 ? physical : all).toSorted((a, b) => rank(a) - rank(b));
  const first = ranked.find(isOrdinary) ?? refuseToGuess(ranked);
  const candidates = ranked.filter((each) => isSameLink(each, first));
  return choose(candidates, undefined);
}

/** Returns one IPv4 address of each further network of this host that could carry a link. */
export function addressesBeside(all: readonly LocalAddress[], chosen: string): LocalAddress[] {
  return all.filter(
    (each) =>
      isIP(each.address) === 4 &&
      isOrdinary(each) &&
      !VIRTUAL_INTERFACE.test(each.interface) &&
      !all.some((own) => own.address === chosen && own.interface === each.interface),
  );
}

/**
 * Returns the address for a link to an existing node. The kernel's source address identifies only the network, because
 * for IPv6 the kernel prefers the newest address. @throws HoldfastError USAGE if it could be a virtual IP
 */
export function ownAddressTowards(all: readonly LocalAddress[], { source, target }: RouteTowards): string {
  const used = all.find(({ address }) => address === source);
  if (!used) return source;
  const others = all.filter((each) => each !== used && (isSameLink(each, used) || isSameSubnet(each, used)));
  return choose([used, ...others], target);
}

/** Chooses among the addresses of one network, preferring those in the subnet of `neighbor`. */
function choose(candidates: readonly LocalAddress[], neighbor: string | undefined): string {
  // Tunnels and some clouds give a host a /32 or /128. It is the host's own if the route has no other address.
  const isAlone = candidates.length === 1;
  const usable = candidates.filter((each) => (isAlone ? each.unfit === undefined : isOrdinary(each)));
  const isNear = (each: LocalAddress) => neighbor !== undefined && isInSubnet(neighbor, each);
  // An address from DHCPv6 has no subnet, so it cannot be ruled out in this way.
  const best = usable.some(isNear) ? usable.filter((each) => isNear(each) || isHostPrefix(each)) : usable;
  const first = best[0] ?? refuseToGuess(candidates);
  // The kernel lists an interface's IPv4 addresses oldest first, and a virtual IP is added after the host's own.
  const isOldest = isIP(first.address) === 4 && best.every((each) => isSameLink(each, first));
  const isCertain = best.length === 1 || isOldest || best.every(({ isDynamic }) => isDynamic);
  return isCertain ? first.address : refuseToGuess(candidates);
}

/** Returns true if nothing about the address itself suggests a virtual IP. */
function isOrdinary(local: LocalAddress): boolean {
  return local.unfit === undefined && (local.isDynamic || !isHostPrefix(local));
}

function isHostPrefix({ address, prefixLength }: LocalAddress): boolean {
  return prefixLength === (isIP(address) === 4 ? 32 : 128);
}

function isSameLink(one: LocalAddress, other: LocalAddress): boolean {
  return one.interface === other.interface && isIP(one.address) === isIP(other.address);
}

function refuseToGuess(candidates: readonly LocalAddress[]): never {
  const described = candidates.map(
    ({ address, prefixLength, interface: name, unfit }) =>
      `${address}/${prefixLength} on ${name}${unfit === undefined ? '' : ` (${unfit})`}`,
  );
  return refuse(
    `cannot tell this host's permanent address from a virtual IP; the candidates are ${described.join(', ')}: ` +
      'use --address IP, once for each network',
  );
}

function refuse(problem: string): never {
  throw new HoldfastError('USAGE', { problem });
}
