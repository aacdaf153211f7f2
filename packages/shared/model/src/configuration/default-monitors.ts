import { ReferenceIndex } from '../rules/reference-index.ts';
import { isTrue } from '../values/boolean.ts';
import { parseDurationMs } from '../values/duration.ts';
import type { Configuration } from './configuration.ts';
import { ConfigurationFacts } from './configuration-facts.ts';
import { primitivesOf } from './primitives-of.ts';
import type { OperationDefinition, Primitive, Resource } from './resource.ts';

export interface MonitorTiming {
  readonly intervalMs: number;
  readonly timeoutMs: number;
}

/** The monitors that an agent recommends. `running` also stands for the unpromoted role. */
export type MonitorAdvice = Readonly<Record<'running' | 'promoted', MonitorTiming>>;

/** What a primitive lacks. */
interface Unmonitored {
  /** The full name of its agent, such as `ocf:heartbeat:IPaddr2`. */
  readonly agent: string;
  readonly roles: readonly (keyof MonitorAdvice)[];
  /** The intervals of the monitors that it has. Each monitor of a resource needs an interval of its own. */
  readonly intervalsMs: readonly number[];
}

const found = new WeakMap<Configuration, ReadonlyMap<string, Unmonitored>>();

/** Returns the primitives that have a role without a monitor. A disabled monitor turns the default ones off. */
export function unmonitoredPrimitives(configuration: Configuration): ReadonlyMap<string, Unmonitored> {
  const known = found.get(configuration);
  if (known) return known;
  const facts = new ConfigurationFacts(configuration);
  const references = new ReferenceIndex(configuration);
  const all = new Map<string, Unmonitored>();
  for (const own of configuration.resources.flatMap(primitivesOf)) {
    const template = configuration.templates.find(({ id }) => id === own.template);
    const { class: standard, provider, type } = template ?? own;
    const defined = monitorsOf(own, template, references);
    if (standard === 'stonith' || defined.some(isDisabled)) continue;
    const monitors = defined.filter((each) => intervalOf(each) > 0);
    const watched = monitors.map(({ attributes }) => roleOf(attributes.role));
    const wanted = facts.promotedRole(own.id) === undefined ? ROLES.slice(0, 1) : ROLES;
    const roles = wanted.filter((role) => !watched.includes(role));
    const agent = [standard, provider, type].filter(Boolean).join(':');
    if (roles.length > 0) all.set(own.id, { agent, roles, intervalsMs: monitors.map(intervalOf) });
  }
  found.set(configuration, all);
  return all;
}

/** Returns true if a monitor of the primitive is disabled. Any other primitive is monitored in each of its roles. */
export function hasDisabledMonitor(configuration: Configuration, primitive: string): boolean {
  const own = configuration.resources.flatMap(primitivesOf).find(({ id }) => id === primitive);
  const template = configuration.templates.find(({ id }) => id === own?.template);
  return own !== undefined && monitorsOf(own, template, new ReferenceIndex(configuration)).some(isDisabled);
}

const ROLES = ['running', 'promoted'] as const;

/** Gives each role without a monitor the one that its agent recommends. */
export function withDefaultMonitors(
  configuration: Configuration,
  advice: Readonly<Record<string, MonitorAdvice>>,
): Configuration {
  const lacking = unmonitoredPrimitives(configuration);
  const hasDefaultTimeout = configuration.operationDefaults.some(
    ({ rules, pairs }) => rules.length === 0 && pairs.some(({ name }) => name === 'timeout'),
  );
  const references = new ReferenceIndex(configuration);
  const monitored = (primitive: Primitive): Primitive => {
    const lack = lacking.get(primitive.id);
    const advised = lack && advice[lack.agent];
    if (!advised) return primitive;
    const taken = new Set(lack.intervalsMs);
    const added = lack.roles.map((role): OperationDefinition => {
      let { intervalMs } = advised[role];
      while (taken.has(intervalMs)) intervalMs += 1000;
      taken.add(intervalMs);
      const attributes = {
        interval: `${intervalMs}ms`,
        ...(!hasDefaultTimeout && { timeout: `${advised[role].timeoutMs}ms` }),
        ...(role === 'promoted' && { role: 'Promoted' }),
      };
      return { id: `holdfast-${primitive.id}-${role}`, name: 'monitor', attributes, params: [], meta: [] };
    });
    // A reference to another primitive's operations would hide the added ones.
    const { operationsContainer, ...own } = primitive;
    return operationsContainer?.idRef === undefined
      ? { ...primitive, operations: [...primitive.operations, ...added] }
      : { ...own, operations: [...references.operations(primitive), ...added] };
  };
  const within = <T extends Resource>(resource: T): T => {
    if (resource.kind === 'primitive') return monitored(resource) as T;
    if (resource.kind === 'group') return { ...resource, members: resource.members.map(monitored) };
    return resource.child ? { ...resource, child: within(resource.child) } : resource;
  };
  return { ...configuration, resources: configuration.resources.map(within) };
}

function monitorsOf(
  own: Primitive,
  template: Configuration['templates'][number] | undefined,
  references: ReferenceIndex,
): OperationDefinition[] {
  const operations = [own, template ?? []].flat().flatMap((each) => references.operations(each));
  return operations.filter(({ name }) => name === 'monitor');
}

function intervalOf({ attributes }: OperationDefinition): number {
  return parseDurationMs(attributes.interval ?? '0') ?? 0;
}

function isDisabled({ attributes, meta }: OperationDefinition): boolean {
  const inMeta = meta.flatMap(({ pairs }) => pairs).find(({ name }) => name === 'enabled')?.value;
  return !isTrue(attributes.enabled ?? inMeta ?? 'true');
}

function roleOf(role = ''): keyof MonitorAdvice | undefined {
  if (/^(promoted|master)$/i.test(role)) return 'promoted';
  return /^stopped$/i.test(role) ? undefined : 'running';
}
