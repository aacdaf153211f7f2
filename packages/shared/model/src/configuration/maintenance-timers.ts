import { isTrue } from '../values/boolean.ts';
import type { AttributeBlock } from './attributes.ts';
import type { Configuration } from './configuration.ts';
import type { Resource } from './resource.ts';
import { plainValue } from './unconditional-blocks.ts';

/**
 * The cluster option, node attribute or meta attribute that holds the time, in ISO 8601 format, at which the leader
 * turns maintenance off. A date rule would not do: each node would follow its own clock, and the replicated state,
 * which depends on `maintenance-mode`, must not depend on any.
 */
export const MAINTENANCE_UNTIL = 'maintenance-until';

/** The end of the maintenance of the cluster, a node or a resource. */
export interface MaintenanceTimer {
  readonly kind: 'cluster' | 'node' | 'resource';
  /** The name of the node or the id of the resource; empty for the cluster. */
  readonly id: string;
  /** Epoch milliseconds. */
  readonly untilMs: number;
  /** False if the maintenance was ended by other means. The timer must then go, or it would end a later one. */
  readonly isOn: boolean;
}

type Blocks = readonly AttributeBlock[];
type Visit = (blocks: Blocks, timer: MaintenanceTimer) => Blocks;

/** Cached by configuration and by resource list, so that a change of anything else need not visit every resource. */
const known = new WeakMap<object, readonly MaintenanceTimer[]>();

/** Returns all timers of a configuration. A value that is not a time sets none. */
export function maintenanceTimers(configuration: Configuration): readonly MaintenanceTimer[] {
  const cached = known.get(configuration);
  if (cached) return cached;
  const { resources } = configuration;
  const ofResources = known.get(resources) ?? timersIn({ ...configuration, options: [], nodes: [] });
  const timers = [...timersIn({ ...configuration, resources: [] }), ...ofResources];
  known.set(resources, ofResources).set(configuration, timers);
  return timers;
}

function timersIn(configuration: Configuration): MaintenanceTimer[] {
  const timers: MaintenanceTimer[] = [];
  mapTimed(configuration, (blocks, timer) => {
    timers.push(timer);
    return blocks;
  });
  return timers;
}

/** Returns when a timer is to be removed, in epoch milliseconds. */
export function timerDueMs({ isOn, untilMs }: MaintenanceTimer): number {
  return isOn ? untilMs : 0;
}

/** Returns the configuration without the timers that are due, and with their maintenance turned off. */
export function withMaintenanceEnded(configuration: Configuration, wallMs: number): Configuration {
  return mapTimed(configuration, (blocks, timer) => {
    if (wallMs < timerDueMs(timer)) return blocks;
    const isSwitch = (name: string | undefined) => timer.isOn && name === switchOf(timer.kind);
    return blocks.map((block) => {
      if (block.rules.length > 0) return block;
      const pairs = block.pairs
        .filter(({ name }) => name !== MAINTENANCE_UNTIL)
        .map((pair) => (isSwitch(pair.name) ? { ...pair, value: 'false' } : pair));
      return { ...block, pairs };
    });
  });
}

/** Returns the configuration without the selected timers. Their maintenance stays as it is. */
export function withoutTimers(
  configuration: Configuration,
  isSelected: (timer: MaintenanceTimer) => boolean,
): Configuration {
  if (!maintenanceTimers(configuration).some(isSelected)) return configuration;
  return mapTimed(configuration, (blocks, timer) => (isSelected(timer) ? blocks.map(withoutTimer) : blocks));
}

/** Prepares a block for a write of these names. Whoever sets maintenance without a timer expects it to last. */
export function withTimerSuperseded(
  block: AttributeBlock,
  names: readonly (string | undefined)[],
): AttributeBlock {
  const setsSwitch = names.includes(switchOf('cluster')) || names.includes(switchOf('node'));
  return setsSwitch && !names.includes(MAINTENANCE_UNTIL) ? withoutTimer(block) : block;
}

function withoutTimer(block: AttributeBlock): AttributeBlock {
  return { ...block, pairs: block.pairs.filter(({ name }) => name !== MAINTENANCE_UNTIL) };
}

function switchOf(kind: MaintenanceTimer['kind']): string {
  return kind === 'cluster' ? 'maintenance-mode' : 'maintenance';
}

/** Transforms the blocks of each object that has a timer. All other objects keep their identity. */
function mapTimed(configuration: Configuration, visit: Visit): Configuration {
  const map = (kind: MaintenanceTimer['kind'], id: string, blocks: Blocks): Blocks => {
    const text = blocks
      .find(({ rules, pairs }) => rules.length === 0 && pairs.some(({ name }) => name === MAINTENANCE_UNTIL))
      ?.pairs.find(({ name }) => name === MAINTENANCE_UNTIL)?.value;
    // Without a zone, the result would depend on the host.
    if (text === undefined || !/^\d{4}-.*(?:Z|[+-]\d\d:\d\d)$/.test(text)) return blocks;
    const untilMs = Date.parse(text);
    if (Number.isNaN(untilMs)) return blocks;
    return visit(blocks, { kind, id, untilMs, isOn: isTrue(plainValue(blocks, switchOf(kind))) });
  };
  const mapResource = <T extends Resource>(resource: T): T => {
    const whole: Resource = resource;
    const meta = map('resource', whole.id, whole.meta);
    const own: T = meta === whole.meta ? resource : { ...resource, meta };
    if (whole.kind === 'primitive') return own;
    if (whole.kind === 'group') {
      const members = whole.members.map((each) => mapResource(each));
      return members.every((each, at) => each === whole.members[at]) ? own : { ...own, members };
    }
    const child = whole.child && mapResource(whole.child);
    return child === whole.child ? own : { ...own, child };
  };
  return {
    ...configuration,
    options: map('cluster', '', configuration.options),
    nodes: configuration.nodes.map((node) => {
      const attributes = map('node', node.name, node.attributes);
      return attributes === node.attributes ? node : { ...node, attributes };
    }),
    resources: configuration.resources.map((each) => mapResource(each)),
  };
}
