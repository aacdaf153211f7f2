import { readConfiguration } from '@holdfast/formats';
import type { AttributeBlock, Clone, Primitive } from '@holdfast/model';
import { SeededRandom } from '../world/random.ts';
import type { ClusterDesign } from './cluster-design.ts';

/** Optional simulation features. Drawn from a separate random stream, so that plain runs are unaffected. */
export interface Extras {
  /** Probability that an agent run takes seconds. Its effect occurs when it finishes. */
  readonly slow: number;
  /** Whether agents can be cancelled, and `migrate_to` alone moves a service, as with virtual machines. */
  readonly lifelike: boolean;
  /** Initial watchdog timeout of every host, in milliseconds; 0 for no watchdogs. */
  readonly watchdogMs: number;
  /** Whether a promotable database clone runs on every host. */
  readonly database: boolean;
  /** Whether a clone of ocf:holdfast:dlm runs on every host. Never drawn. Default false. */
  readonly dlm?: boolean;
}

/** No optional features. */
export const NO_EXTRAS: Extras = { slow: 0, lifelike: false, watchdogMs: 0, database: false };

const STREAM = 0x77696465;

/** Draws a seed's extras. With unsafe recovery, omits those that could keep a node from stopping in time. */
export function drawExtras(seed: number, { shape }: ClusterDesign): { extras: Extras; random: SeededRandom } {
  const random = new SeededRandom(seed ^ STREAM);
  const slow = random.pick([0, 0.05, 0.2]);
  const watchdogMs = random.pick([0, 3000, 5000]);
  const database = random.chance(0.5);
  const unsafe = shape === 'unsafe';
  const extras = { slow: unsafe ? 0 : slow, lifelike: true, watchdogMs: unsafe ? 0 : watchdogMs, database };
  return { extras, random };
}

/** Id of the primitive in the promotable clone. */
export const DATABASE = 'db';
/** Name of the database's promoted role, which may be active on at most one node. */
export const PROMOTED_DATABASE = 'db#promoted';
/** Id of the primitive that runs the DLM controller. */
export const DLM = 'dlm';

export function withExtras(design: ClusterDesign, extras: Extras): ClusterDesign {
  const { watchdogMs, database } = extras;
  const options = watchdogMs > 0 ? withWatchdog(design.options, watchdogMs) : design.options;
  const resources = database ? [...design.resources, databaseClone()] : design.resources;
  const extended = { ...design, options, resources };
  return extras.dlm ? withDlm(extended) : extended;
}

/** Returns the design with a clone of the DLM controller. */
export function withDlm<Design extends Pick<ClusterDesign, 'resources'>>(design: Design): Design {
  // The timeouts exceed the 20 s for which a daemon waits for the response to a request that was lost.
  const operations = 'op monitor interval=10s op start timeout=30s op stop timeout=30s';
  const { resources } = readConfiguration(
    `primitive ${DLM} ocf:holdfast:dlm ${operations}\nclone ${DLM}-clone ${DLM} meta interleave=true`,
  );
  return { ...design, resources: [...design.resources, ...resources] };
}

function databaseClone(): Clone {
  const timed = { interval: '0s', timeout: '20s' };
  const operations = [
    ...['start', 'stop', 'promote', 'demote'].map((name) => ({ name, attributes: timed })),
    { name: 'monitor', attributes: { interval: '10s', timeout: '20s' } },
    { name: 'monitor', attributes: { interval: '7s', timeout: '20s', role: 'Promoted' } },
  ];
  const child: Primitive = {
    kind: 'primitive',
    id: DATABASE,
    class: 'ocf',
    provider: 'pacemaker',
    type: 'Stateful',
    meta: [],
    params: [],
    utilization: [],
    operations: operations.map((each, at) => ({ id: `${DATABASE}-op-${at}`, params: [], meta: [], ...each })),
  };
  const pairs = ['promotable', 'interleave'].map((name) => ({
    id: `${DATABASE}-${name}`,
    name,
    value: 'true',
  }));
  const meta = [{ id: `${DATABASE}-clone-meta`, rules: [], pairs }];
  return { kind: 'clone', id: `${DATABASE}-clone`, meta, params: [], child };
}

/** Returns the cluster options with `fencing-watchdog-timeout` set. */
export function withWatchdog(options: AttributeBlock, timeoutMs: number): AttributeBlock {
  const name = 'fencing-watchdog-timeout';
  const others = options.pairs.filter((pair) => pair.name !== name);
  return { ...options, pairs: [...others, { id: `${options.id}-${name}`, name, value: `${timeoutMs}ms` }] };
}
