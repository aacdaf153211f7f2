// The mix of events. A seed decides only their order, their moments, and which of two idle hosts they hit.
import { SeededRandom } from '../../../packages/testing/simulator/src/world/random.ts';

/** The active host has the virtual IP when the event begins. */
type Target = 'active' | 'idle' | 'all';

export type Event = { readonly target: Target } & (
  | { readonly kind: 'power loss' | 'hang' | 'service crash' | 'rolling reboot' | 'power loss with BMC' }
  | { readonly kind: 'slow device'; readonly fault: 'power loss' | 'hang' }
  | {
      readonly kind: 'double fault';
      /** The fault of an idle host, during which `fault` hits the active one. */
      readonly lasting: 'full disk' | 'power loss with BMC';
      readonly fault: 'power loss' | 'service crash';
    }
  | { readonly kind: 'daemon crash'; readonly daemon: 'heartbeats' | 'manager' }
  | { readonly kind: 'configuration change'; readonly change: 'second address' | 'check timeout' }
  | { readonly kind: 'short cut'; readonly seconds: number; readonly from: 'peers' | 'everything' }
  | { readonly kind: 'packet loss'; readonly seconds: number; readonly percent: number }
  | {
      readonly kind:
        | 'pause'
        | 'long pause'
        | 'broken configuration'
        | 'firewall reload'
        | 'carrier loss'
        | 'full disk'
        | 'overload'
        | 'clock step';
      readonly seconds: number;
    }
);

export type Kind = Event['kind'];

export interface ScheduledEvent {
  readonly event: Event;
  /** The time between the end of the previous event and this one. */
  readonly delayMs: number;
  /** Selects one of the idle hosts, modulo their number. */
  readonly choice: number;
}

const times = (count: number, event: Event) => Array<Event>(count).fill(event);

/** A change of this list makes results incomparable with the published ones. */
export const MIX: readonly Event[] = [
  ...times(3, { kind: 'power loss', target: 'active' }),
  { kind: 'power loss', target: 'idle' },
  ...times(2, { kind: 'hang', target: 'active' }),
  { kind: 'hang', target: 'idle' },
  ...times(5, { kind: 'service crash', target: 'active' }),
  { kind: 'daemon crash', target: 'active', daemon: 'heartbeats' },
  { kind: 'daemon crash', target: 'active', daemon: 'manager' },
  { kind: 'daemon crash', target: 'idle', daemon: 'heartbeats' },
  { kind: 'pause', target: 'active', seconds: 1 },
  { kind: 'pause', target: 'active', seconds: 2 },
  { kind: 'pause', target: 'active', seconds: 4 },
  { kind: 'pause', target: 'idle', seconds: 4 },
  { kind: 'short cut', target: 'active', seconds: 2, from: 'peers' },
  { kind: 'short cut', target: 'active', seconds: 4, from: 'peers' },
  { kind: 'short cut', target: 'active', seconds: 3, from: 'everything' },
  { kind: 'short cut', target: 'idle', seconds: 4, from: 'everything' },
  { kind: 'packet loss', target: 'all', seconds: 20, percent: 5 },
  { kind: 'packet loss', target: 'all', seconds: 20, percent: 20 },
  { kind: 'firewall reload', target: 'active', seconds: 15 },
  ...times(2, { kind: 'carrier loss', target: 'active', seconds: 20 }),
  { kind: 'carrier loss', target: 'idle', seconds: 20 },
  { kind: 'full disk', target: 'active', seconds: 20 },
  { kind: 'full disk', target: 'all', seconds: 20 },
  { kind: 'overload', target: 'active', seconds: 20 },
  { kind: 'overload', target: 'idle', seconds: 20 },
  { kind: 'clock step', target: 'active', seconds: 10 },
  { kind: 'power loss with BMC', target: 'active' },
  { kind: 'slow device', target: 'active', fault: 'power loss' },
  { kind: 'slow device', target: 'active', fault: 'hang' },
  { kind: 'long pause', target: 'active', seconds: 15 },
  { kind: 'broken configuration', target: 'active', seconds: 20 },
  { kind: 'double fault', target: 'active', lasting: 'full disk', fault: 'power loss' },
  { kind: 'double fault', target: 'active', lasting: 'power loss with BMC', fault: 'service crash' },
  ...times(2, { kind: 'rolling reboot', target: 'all' }),
  ...times(2, { kind: 'configuration change', target: 'all', change: 'second address' }),
  ...times(2, { kind: 'configuration change', target: 'all', change: 'check timeout' }),
];

export const KINDS: readonly Kind[] = [...new Set(MIX.map(({ kind }) => kind))];
export const PLANNED: readonly Kind[] = ['rolling reboot', 'configuration change'];
export const FAULTS = KINDS.filter((kind) => !PLANNED.includes(kind));

/** A monitor may be what detects these, so they must fall at any point of its interval. */
const MONITORED: readonly Kind[] = ['service crash', 'carrier loss', 'broken configuration', 'double fault'];
const MONITOR_INTERVAL_MS = 10_000;
const HEARTBEAT_SPREAD_MS = 2000;

export function scheduleOf(seed: number): ScheduledEvent[] {
  const random = new SeededRandom(seed);
  return random.shuffled(MIX).map((event) => ({
    event,
    delayMs: random.integer(0, MONITORED.includes(event.kind) ? MONITOR_INTERVAL_MS : HEARTBEAT_SPREAD_MS),
    choice: random.integer(0, 1),
  }));
}
