import { type AgentContext, parameter } from '@holdfast/agent-sdk';
import type { VirtualIp } from '@holdfast/model';
import type { RoutingEntry } from '../network/routing.ts';

/** The addresses and routes of one resource, which `ocf:holdfast:addresses` and `ocf:holdfast:vip` manage alike. */
export interface AddressSet {
  readonly context: AgentContext<ReturnType<typeof neighbourParameters>>;
  readonly addresses: readonly VirtualIp[];
  readonly routing: readonly RoutingEntry[];
  /** The name by which trackers refer to the set. */
  readonly heldName: string;
  /** The start of the names of the resource's files in the run directory. */
  readonly filePrefix: string;
  /** The name of the file that records what the resource has added. */
  readonly recordName: string;
}

/** Returns the definitions of the parameters for conflict detection, announcements and resets. */
export function neighbourParameters({ reloadable }: { readonly reloadable: boolean }) {
  return {
    arp_count: parameter.integer({
      text: 'Number of gratuitous ARP announcements',
      longText:
        'Number of gratuitous ARP announcements at start: one immediately, then one per second. Increase it on ' +
        'networks with packet loss; 0 disables announcements.',
      default: 5,
      min: 0,
      max: 100,
      reloadable,
    }),
    arp_count_refresh: parameter.integer({
      text: 'Announcements per monitor',
      longText:
        'Number of announcements sent by each monitor, so that neighbours relearn the address after a network ' +
        'partition heals or a switch forgets it. 0 disables them, and so does arp_count=0.',
      default: 1,
      min: 0,
      max: 100,
      reloadable,
    }),
    collision_detection: parameter.boolean({
      text: 'Detect address conflicts',
      longText:
        'Before the start, check whether another host responds on an address, which takes 0.15 seconds. The start ' +
        'fails if a host still responds after 3 seconds. If disabled, an IPv4 address is added without this check.',
      default: true,
      reloadable,
    }),
    reset_connections: parameter.boolean({
      text: 'Reset TCP connections at a stop',
      longText: 'Without a reset, a client that is waiting for a response hangs when the address moves.',
      default: true,
      reloadable,
    }),
  };
}

/** Whether the daemon runs this action only to put back addresses that another program has deleted. */
export function isRestore({ context }: AddressSet): boolean {
  return context.meta('restore') === 'true';
}
