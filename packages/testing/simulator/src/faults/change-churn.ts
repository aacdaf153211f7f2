import { type Primitive, primitivesOf, StreamableConfiguration } from '@holdfast/model';
import type { ApiResponse, StatusReport } from '@holdfast/protocol';
import { checkMonitored } from '../checkers/l1-settles.ts';
import { DYNAMIC_PROVIDER, dynamicInstanceName } from '../world/dynamic-resources.ts';
import { SeededRandom } from '../world/random.ts';
import type { World } from '../world/world.ts';
import { repeatRandomly } from './repeat-randomly.ts';

const MEAN_PAUSE_MS = 9000;
const STREAM = 0x6368616e;
const TYPES = ['Address', 'Mount', 'Store'] as const;
const MAX_RESOURCES = 5;

interface ResourceSpec {
  readonly id: string;
  readonly type: string;
  /** The required location parameter; undefined if the operator forgot to set it. */
  readonly at: string | undefined;
}

/**
 * Simulates operators who create, change, retype, rename and delete running resources, and sometimes omit a required
 * parameter. At the end, the hosts must run exactly the configured resources, and the status must agree.
 */
export class ChangeChurn {
  readonly #world: World;
  readonly #random: SeededRandom;
  /** Resources whose last change was acknowledged. A resource whose change has an unknown outcome is left alone. */
  readonly #resources = new Map<string, ResourceSpec>();
  #made = 0;
  #wanted: readonly ResourceSpec[] | undefined;
  #status: StatusReport | undefined;

  constructor(world: World, seed: number) {
    this.#world = world;
    this.#random = new SeededRandom(seed ^ STREAM);
  }

  start(untilMs: number): void {
    const pauses = { random: this.#random, meanMs: MEAN_PAUSE_MS, untilMs };
    repeatRandomly(this.#world, pauses, () => this.#change());
  }

  #change(): void {
    const resource = this.#resources.size > 0 ? this.#random.pick([...this.#resources.values()]) : undefined;
    const fresh = { id: `t${++this.#made}`, type: this.#random.pick(TYPES), at: `place-${this.#made}` };
    if (!resource || (this.#resources.size < MAX_RESOURCES && this.#random.chance(0.3))) {
      const forgets = this.#random.chance(0.15);
      this.#replace(undefined, forgets ? { ...fresh, at: undefined } : fresh);
      return;
    }
    const kind = this.#random.pick(['place', 'type', 'name', 'delete', 'delete'] as const);
    if (kind === 'place') this.#replace(resource, { ...resource, at: fresh.at });
    else if (kind === 'type') this.#replace(resource, { ...resource, type: fresh.type });
    else if (kind === 'name') this.#replace(resource, { ...resource, id: fresh.id });
    else this.#replace(resource, undefined);
  }

  #replace(before: ResourceSpec | undefined, after: ResourceSpec | undefined): void {
    const operations = [
      ...(before && before.id !== after?.id
        ? [{ kind: 'delete', entityKind: 'resource', id: before.id }]
        : []),
      ...(after ? [{ kind: 'put', entity: { kind: 'resource', value: primitiveOf(after) } }] : []),
    ];
    if (before) this.#resources.delete(before.id);
    this.#world.note(`operator: ${nameOf(before)} becomes ${nameOf(after)}`);
    this.#send({ kind: 'change', change: { operations }, origin: 'changes' }, (response) => {
      if (response.ok && after) this.#resources.set(after.id, after);
    });
  }

  #send(request: Parameters<World['request']>[1], onResponse: (response: ApiResponse) => void): void {
    this.#world.request(this.#random.pick(this.#world.design.hostNames), request, onResponse);
  }

  /** Reads the configuration and the leader's status for the final check. */
  read(): void {
    for (const host of this.#world.design.hostNames) {
      this.#world.request(host, { kind: 'configuration' }, ({ ...response }) => {
        if (response.ok && response.value instanceof StreamableConfiguration)
          this.#wanted = response.value.state.configuration.resources.flatMap(primitivesOf).flatMap(specOf);
      });
    }
    const leader = [...this.#world.hosts.values()].find(({ node }) => node?.inspect().role === 'leader');
    this.#status = leader?.node?.status();
  }

  /** Checks that each configured resource runs exactly once, that no other runs, and that the status agrees. */
  check(): void {
    const { checkers, services } = this.#world;
    const report = (text: string) => checkers.report('S20-changes', `${text} after two quiet minutes`);
    const running = new Map<string, string[]>();
    for (const [host, { dynamicResources }] of services)
      for (const resource of dynamicResources.active())
        if (!dynamicResources.isForgotten(resource))
          running.set(resource, [...(running.get(resource) ?? []), host]);
    for (const { id, type, at } of this.#wanted ?? []) {
      const name = at === undefined ? undefined : dynamicInstanceName(type, at);
      const hosts = name === undefined ? [] : checkers.exclusive.hostsOf(name);
      if (name !== undefined) running.delete(name);
      if (hosts.length !== (name === undefined ? 0 : 1))
        report(`${id} (${name}) runs on ${hosts.join(' and ') || 'no host'}`);
      for (const host of hosts) checkMonitored(this.#world, host, id);
      const reported = this.#status?.resources.find((each) => each.id === id);
      if (reported?.nodes.join() !== hosts.join())
        report(
          `the status says that ${id} (${name}) is ${reported?.role} on ${reported?.nodes.join()}, and it is on ${hosts}`,
        );
    }
    for (const [resource, hosts] of running) report(`${resource} is left over on ${hosts.join(' and ')}`);
    for (const { id, removed } of this.#status?.resources ?? [])
      if (removed) report(`the status still names ${id}, which was removed,`);
  }
}

function nameOf(resource: ResourceSpec | undefined): string {
  return resource
    ? `${resource.id} ${dynamicInstanceName(resource.type, resource.at ?? 'nowhere')}`
    : 'nothing';
}

function primitiveOf({ id, type, at }: ResourceSpec): Primitive {
  const pairs = at === undefined ? [{ name: 'att', value: 'here' }] : [{ name: 'at', value: at }];
  const monitor = { interval: '10s', timeout: '20s' };
  return {
    kind: 'primitive',
    id,
    class: 'ocf',
    provider: DYNAMIC_PROVIDER,
    type,
    meta: [],
    params: [{ id: `${id}-params`, rules: [], pairs }],
    utilization: [],
    operations: [{ id: `${id}-monitor`, name: 'monitor', attributes: monitor, params: [], meta: [] }],
  };
}

function specOf({ id, provider, type = '', params }: Primitive): ResourceSpec[] {
  if (provider !== DYNAMIC_PROVIDER) return [];
  const at = params.flatMap(({ pairs }) => pairs).find(({ name }) => name === 'at')?.value;
  return [{ id, type, at }];
}
