import { SeededRandom } from '../world/random.ts';
import type { World } from '../world/world.ts';
import { repeatRandomly } from './repeat-randomly.ts';
import type { WorldFaultTarget } from './world-fault-target.ts';

const MEAN_PAUSE_MS = 25_000;
/** Minimum time for which an agent is uninstalled, and the mean extra time, in milliseconds. */
const GONE_MS = 3000;
const STREAM = 0x6167656e;

/** Simulates manual changes: temporarily uninstalls a running service's agent, and toggles `allow-migrate`. */
export class AgentChurn {
  readonly #world: World;
  readonly #target: WorldFaultTarget;
  readonly #random: SeededRandom;
  readonly #migratable = new Set<string>();

  constructor(world: World, target: WorldFaultTarget, seed: number) {
    this.#world = world;
    this.#target = target;
    this.#random = new SeededRandom(seed ^ STREAM);
    for (const each of world.design.resources)
      if (each.kind === 'primitive' && each.meta.length > 0) this.#migratable.add(each.id);
  }

  start(untilMs: number): void {
    const pauses = { random: this.#random, meanMs: MEAN_PAUSE_MS, untilMs };
    repeatRandomly(this.#world, pauses, () => {
      if (this.#random.chance(0.6)) this.#removeAgent();
      else this.#toggleAllowMigrate();
    });
  }

  #removeAgent(): void {
    const { design, queue, services } = this.#world;
    const host = this.#random.pick(design.hostNames);
    const on = services.get(host);
    const active = on?.activeResources() ?? [];
    const resource = this.#random.pick(active.length > 0 ? active : design.exclusive);
    const restarts = this.#random.chance(0.6);
    const forMs = GONE_MS + this.#random.exponential(GONE_MS);
    if (on === undefined) return;
    this.#world.note(
      `fault: the agent of ${resource} is removed on ${host}${restarts ? ', and restarted' : ''}`,
    );
    on.uninstalled.add(resource);
    if (restarts) this.#target.killDaemon(host, 300);
    queue.after(forMs, () => on.uninstalled.delete(resource));
  }

  #toggleAllowMigrate(): void {
    const { design } = this.#world;
    const singles = design.resources.filter((each) => each.kind === 'primitive' && each.class !== 'stonith');
    const primitive = this.#random.pick(singles);
    const movable = !this.#migratable.delete(primitive.id);
    if (movable) this.#migratable.add(primitive.id);
    const id = `${primitive.id}-meta`;
    const pairs = [{ id: `${id}-allow-migrate`, name: 'allow-migrate', value: String(movable) }];
    const value = { ...primitive, meta: [{ id, rules: [], pairs }] };
    const change = { operations: [{ kind: 'put', entity: { kind: 'resource', value } }] };
    this.#world.note(`fault: ${primitive.id} may ${movable ? '' : 'not '}be moved alive`);
    const host = this.#random.pick(design.hostNames);
    this.#world.request(host, { kind: 'change', change, origin: 'churn' }, () => undefined);
  }
}
