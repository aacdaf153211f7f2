import {
  changeToJson,
  diffConfigurations,
  type Primitive,
  primitivesOf,
  type Resource,
  StreamableConfiguration,
} from '@holdfast/model';
import type { ApiRequest } from '@holdfast/protocol';
import { SeededRandom } from '../world/random.ts';
import type { World } from '../world/world.ts';

const STREAM = 0x61637469;
const origin = 'activity';

/** What an operator or a tool does. None of it is a reason to stop or move a service. README.md describes each. */
export const ACTIVITY_KINDS = ['timeout', 'parameter', 'attribute', 'cleanup', 'reload'] as const;
export type ActivityKind = (typeof ACTIVITY_KINDS)[number];

/** The pauses of a steady activity, in milliseconds. */
const PAUSES_MS = [250, 500, 1000];

/** Sends routine requests without waiting for their outcome. It has a random stream of its own. */
export class Activity {
  readonly #world: World;
  readonly #random: SeededRandom;
  #count = 0;

  constructor(world: World, seed: number) {
    this.#world = world;
    this.#random = new SeededRandom(seed ^ STREAM);
  }

  /** Acts once on a primitive, through any node that has a daemon. */
  perform(kind: ActivityKind, resource: string): void {
    const world = this.#world;
    const hosts = world.design.hostNames.filter((name) => world.host(name).node);
    if (hosts.length === 0) return;
    const host = this.#random.pick(hosts);
    const count = ++this.#count;
    const send = (request: ApiRequest) => world.request(host, request, () => undefined);
    if (kind === 'cleanup') send({ kind, resource, origin });
    else if (kind === 'attribute')
      // The policy engine reads this attribute whatever the configuration says.
      send({ kind, node: host, name: 'site-name', value: `site-${count}`, lifetime: 'reboot', origin });
    else if (kind === 'reload') this.#reload(host, resource);
    else this.#edit(host, resource, (each) => (kind === 'timeout' ? withTimeout : withLevel)(each, count));
  }

  /** Acts again and again, one to four times a second, for as long as the condition holds. */
  keepUp(kind: ActivityKind, resource: string, goesOn: () => boolean): void {
    const pauseMs = this.#random.pick(PAUSES_MS);
    const act = () => {
      if (!goesOn()) return;
      this.perform(kind, resource);
      this.#world.queue.after(pauseMs * (0.9 + 0.2 * this.#random.unit()), act);
    };
    act();
  }

  /** Keeps up an activity of a random kind on one of these primitives. */
  keepUpAny(resources: readonly string[], goesOn: () => boolean): void {
    const [kind, resource] = [this.#random.pick(ACTIVITY_KINDS), this.#random.pick(resources)];
    this.#world.note(`activity: ${kind} of ${resource}`);
    this.keepUp(kind, resource, goesOn);
  }

  #read(host: string, use: (state: StreamableConfiguration['state']) => void): void {
    this.#world.request(host, { kind: 'configuration' }, (response) => {
      if (response.ok && response.value instanceof StreamableConfiguration) use(response.value.state);
    });
  }

  #edit(host: string, id: string, edit: (primitive: Primitive) => Primitive): void {
    const inPrimitive = (each: Primitive) => (each.id === id ? edit(each) : each);
    const inResource = (each: Resource): Resource => {
      if (each.kind === 'group') return { ...each, members: each.members.map(inPrimitive) };
      if (each.kind === 'clone') return { ...each, child: inResource(each.child) as typeof each.child };
      return each.kind === 'primitive' ? inPrimitive(each) : each;
    };
    this.#read(host, ({ configuration, revisions }) => {
      const edited = { ...configuration, resources: configuration.resources.map(inResource) };
      const change = changeToJson(
        diffConfigurations(configuration, edited, (key) => revisions.get(key) ?? 0),
      );
      this.#world.request(host, { kind: 'change', change, origin }, () => undefined);
    });
  }

  #reload(host: string, id: string): void {
    this.#read(host, ({ configuration }) => {
      const primitive = configuration.resources.flatMap(primitivesOf).find((each) => each.id === id);
      if (primitive === undefined) return;
      const { class: standard = 'ocf', provider = '', type = '' } = primitive;
      const resource = { id, class: standard, provider, type };
      const reload = { action: 'reload', resource, attributes: {}, timeoutMs: 10_000 } as const;
      this.#world.request(host, { kind: 'resourceAction', ...reload }, () => undefined);
    });
  }
}

function withTimeout(primitive: Primitive, count: number): Primitive {
  const timeout = `${21 + (count % 10)}s`;
  const operations = primitive.operations.map((each) =>
    each.name === 'monitor' ? { ...each, attributes: { ...each.attributes, timeout } } : each,
  );
  return { ...primitive, operations };
}

/** The simulated agents can reload the parameter `level`. */
function withLevel(primitive: Primitive, count: number): Primitive {
  const [first = { id: `${primitive.id}-levels`, rules: [], pairs: [] }, ...others] = primitive.params;
  const level = { name: 'level', value: String(count) };
  const pairs = [...first.pairs.filter(({ name }) => name !== level.name), level];
  return { ...primitive, params: [{ ...first, pairs }, ...others] };
}
