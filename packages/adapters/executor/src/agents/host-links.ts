import { BlockList, isIP } from 'node:net';

/** An interface as `ip -json -details address` prints it. */
interface Link {
  readonly ifname: string;
  readonly flags: readonly string[];
  /** The bridge or bond of which it is a port. */
  readonly master?: string;
  readonly linkinfo?: { readonly info_kind?: string };
  readonly addr_info?: readonly { readonly local?: string; readonly prefixlen?: number }[];
}

export interface LinkProblem {
  readonly reason: string;
  /** Whether the interface is switched off, so that nothing is known of its carrier. */
  readonly isOff: boolean;
}

/** The program whose output `HostLinks` reads. */
export const LINK_QUERY = {
  file: 'ip',
  args: ['-json', '-details', 'address', 'show'],
  timeoutMs: 2000,
  maxOutputBytes: 16 * 1024 * 1024,
} as const;

/** These ports get their carrier from a program or a guest, which may start after the address. */
const GUEST_PORTS: ReadonlySet<string | undefined> = new Set(['tun', 'veth']);

/** The interfaces of this host at one moment. */
export class HostLinks {
  readonly #links: readonly Link[];

  private constructor(links: readonly Link[]) {
    this.#links = links;
  }

  /** Returns undefined if `LINK_QUERY` has given no answer. */
  static from({
    code,
    stdout,
  }: {
    readonly code?: number | null;
    readonly stdout: string;
  }): HostLinks | undefined {
    try {
      return code === 0 ? new HostLinks(JSON.parse(stdout) as Link[]) : undefined;
    } catch {
      return undefined;
    }
  }

  /** Returns why an address is certainly on a dead link, or would be if it were added. */
  problemOf(address: string, nic?: string): LinkProblem | undefined {
    const problems = this.#candidatesFor(address, nic).map((link) => this.#problemOfLink(link));
    return problems.includes(undefined) ? undefined : problems[0];
  }

  #candidatesFor(address: string, nic: string | undefined): readonly Link[] {
    const holders = this.#links.filter(({ addr_info = [] }) =>
      addr_info.some(({ local }) => local === address),
    );
    if (holders.length > 0) return holders;
    // IPaddr2 accepts a label after the name.
    if (nic) return this.#links.filter(({ ifname }) => ifname === nic.split(':')[0]);
    return this.#links.filter(({ addr_info = [] }) =>
      addr_info.some(({ local = '', prefixlen = 0 }) => isInSubnet(address, local, prefixlen)),
    );
  }

  #problemOfLink({ ifname, flags, linkinfo }: Link): LinkProblem | undefined {
    if (!flags.includes('UP')) return { reason: `the interface ${ifname} is down`, isOff: true };
    if (!flags.includes('NO-CARRIER') || linkinfo?.info_kind === 'tun') return undefined;
    const hasUplink = this.#links.some(
      (each) => each.master === ifname && !GUEST_PORTS.has(each.linkinfo?.info_kind),
    );
    if (linkinfo?.info_kind === 'bridge' && !hasUplink) return undefined;
    return { reason: `the interface ${ifname} has no link`, isOff: false };
  }
}

function isInSubnet(address: string, local: string, prefixLength: number): boolean {
  if (isIP(address) === 0 || isIP(address) !== isIP(local)) return false;
  const family = isIP(address) === 4 ? 'ipv4' : 'ipv6';
  const subnet = new BlockList();
  subnet.addSubnet(local, prefixLength, family);
  return subnet.check(address, family);
}
