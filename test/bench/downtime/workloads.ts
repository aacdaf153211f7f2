// The clusters that are compared, and the least downtime that each event can cost them.
import { WatchdogDevice } from '../../harness/rack/watchdog-device.ts';
import { SLOW_REQUEST_MS } from './hosts.ts';
import {
  HOLDFAST,
  HOLDFAST_WITHOUT_FENCING,
  KEEPALIVED,
  PACEMAKER,
  type Product,
  TUNED_KEEPALIVED,
  TUNED_PACEMAKER,
} from './products.ts';
import type { Event, Kind } from './schedule.ts';

export type Workload = 'three-nodes' | 'two-nodes' | 'no-fencing';

interface Setup {
  readonly title: string;
  readonly nodes: number;
  readonly hasWatchdogs: boolean;
  readonly products: Readonly<Record<string, Product>>;
  readonly omits: readonly Kind[];
}

const MANAGERS = { Holdfast: HOLDFAST, Pacemaker: PACEMAKER, 'tuned Pacemaker': TUNED_PACEMAKER };

export const WORKLOADS: Readonly<Record<Workload, Setup>> = {
  'three-nodes': { title: 'Three nodes', nodes: 3, hasWatchdogs: true, products: MANAGERS, omits: [] },
  // Without a third party, neither product can fall back on watchdogs. Both would wait for the power to return.
  'two-nodes': {
    title: 'Two nodes',
    nodes: 2,
    hasWatchdogs: false,
    products: MANAGERS,
    omits: ['power loss with BMC'],
  },
  'no-fencing': {
    title: 'Two nodes without fencing',
    nodes: 2,
    hasWatchdogs: false,
    products: {
      Holdfast: HOLDFAST_WITHOUT_FENCING,
      keepalived: KEEPALIVED,
      'tuned keepalived': TUNED_KEEPALIVED,
    },
    omits: ['power loss with BMC', 'slow device'],
  },
};

/** One second from the last heartbeat, which can precede the fault by a fifth of that. */
const DETECTION_MS = 800;
const TOLERANCE_MS = 5000;
/** `fence_ipmilan` waits this long after it has switched the power. */
const POWER_WAIT_MS = 2000;
const START_MS = 50;

/** Returns the downtime of a cluster manager that has Holdfast's detection time and tolerance, but takes no time itself. */
export function limitMs(workload: Workload, event: Event): number {
  if (event.target !== 'active') return 0;
  // Without fencing, nginx already runs on the other host.
  const fences = workload !== 'no-fencing';
  const startMs = fences ? START_MS : 0;
  const offMs = DETECTION_MS + startMs;
  const silentMs = fences ? TOLERANCE_MS + POWER_WAIT_MS + startMs : DETECTION_MS;
  switch (event.kind) {
    case 'power loss':
      return offMs;
    case 'hang':
      return silentMs;
    case 'power loss with BMC':
      return TOLERANCE_MS + WatchdogDevice.timeoutMs + startMs;
    case 'slow device':
      // The agent asks for the state before and after it switches a host off.
      return event.fault === 'hang' ? silentMs + 3 * SLOW_REQUEST_MS : offMs + SLOW_REQUEST_MS;
    case 'double fault':
      return event.fault === 'power loss' ? offMs : START_MS;
    case 'service crash':
    case 'broken configuration':
    case 'carrier loss':
      return startMs;
    case 'short cut':
    case 'pause':
    case 'long pause':
      return 'from' in event && event.from === 'peers' ? 0 : Math.min(event.seconds * 1000, silentMs);
    default:
      return 0;
  }
}
