import type { Primitive } from '@holdfast/model';
import type { ApiRequest } from '@holdfast/protocol';
import type { SeededRandom } from '../world/random.ts';
import type { World } from '../world/world.ts';

/** Simulates operators who change maintenance, moves and parameters during faults. Requests may be lost. */
export class AdminChurn {
  readonly #world: World;
  readonly #random: SeededRandom;
  readonly #maintained = new Set<string>();
  #moves = 0;

  constructor(world: World, random: SeededRandom) {
    this.#world = world;
    this.#random = random;
  }

  toggleMaintenance(node: string): void {
    const on = !this.#maintained.has(node);
    if (on) this.#maintained.add(node);
    else this.#maintained.delete(node);
    this.#maintain(node, on);
  }

  /** Simulates `resource move`, which adds a location constraint that stays until it is cleared. */
  move(node: string, which?: string): void {
    const resource = which ?? this.#random.pick(this.#world.design.exclusive);
    const id = `cli-prefer-${++this.#moves % 3}`;
    const value = { kind: 'location', id, resource, node, score: 'INFINITY', sets: [], rules: [] };
    this.#change([{ kind: 'put', entity: { kind: 'constraint', value } }]);
  }

  /** Changes a reloadable parameter of a resource, and sometimes one that needs a restart. */
  changeParameters(): void {
    this.#change([this.#newParameters(this.#pickPrimitive())]);
  }

  changeParametersTwice(): void {
    const primitive = this.#pickPrimitive();
    for (let operator = 0; operator < 2; operator++) this.#change([this.#newParameters(primitive)]);
  }

  #pickPrimitive(): Primitive {
    const singles = this.#world.design.resources.filter(
      (each): each is Primitive => each.kind === 'primitive' && each.class !== 'stonith',
    );
    return this.#random.pick(singles);
  }

  #newParameters(primitive: Primitive): unknown {
    const id = `${primitive.id}-params`;
    const values = { level: this.#random.integer(1, 9), state: this.#random.integer(1, 2) };
    const pairs = Object.entries(values).map(([name, value]) => ({ name, value: String(value) }));
    const value = { ...primitive, params: [{ id, rules: [], pairs }] };
    return { kind: 'put', entity: { kind: 'resource', value } };
  }

  /** Undoes maintenance and moves at the start of the quiet phase. */
  undoAll(): void {
    for (const name of this.#world.design.hostNames) this.#maintain(name, false);
    this.#maintained.clear();
    // Delete the constraints separately, because deleting one that does not exist fails the whole change.
    for (const id of ['cli-prefer-0', 'cli-prefer-1', 'cli-prefer-2']) {
      this.#change([{ kind: 'delete', entityKind: 'constraint', id }]);
    }
  }

  #maintain(node: string, on: boolean): void {
    const value = on ? 'true' : null;
    this.#send({ kind: 'attribute', node, name: 'maintenance', value, lifetime: 'forever', origin: 'churn' });
  }

  #change(operations: readonly unknown[]): void {
    this.#send({ kind: 'change', change: { operations }, origin: 'churn' });
  }

  #send(request: ApiRequest): void {
    this.#world.request(this.#random.pick(this.#world.design.hostNames), request, () => undefined);
  }
}
