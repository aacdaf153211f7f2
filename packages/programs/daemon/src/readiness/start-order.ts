import type { Configuration, ConfigurationFacts } from '@holdfast/model';

/** Which primitives start before which, by groups and constraints. */
export class StartOrder {
  readonly #before = new Map<string, string[]>();

  constructor({ constraints, tags, resources }: Configuration, placed: ConfigurationFacts['primitives']) {
    const members = new Map<string, string[]>();
    for (const [id, { parents }] of placed)
      for (const name of [id, ...parents]) members.getOrInsert(name, []).push(id);
    for (const each of resources)
      if (each.kind === 'primitive' && each.template) members.getOrInsert(each.template, []).push(each.id);
    const within = (names: readonly string[]) => names.flatMap((name) => members.get(name) ?? []);
    for (const tag of tags) members.set(tag.id, within(tag.members));
    const addChain = (steps: readonly (readonly string[])[]) => {
      for (const [at, step] of steps.entries())
        for (const id of within(step)) this.#before.getOrInsert(id, []).push(...within(steps[at - 1] ?? []));
    };
    for (const name of new Set([...placed.values()].flatMap(({ parents }) => parents.at(-1) ?? [])))
      addChain(within([name]).map((id) => [id]));
    for (const each of constraints) {
      // Without an order, the resource that another is colocated with may still win the race.
      if (each.kind === 'colocation' && !each.score?.startsWith('-'))
        addChain([[each.withResource ?? ''], [each.resource ?? '']]);
      if (each.kind !== 'order') continue;
      addChain([[each.first ?? ''], [each.then ?? '']]);
      addChain(
        each.sets.flatMap(({ members, attributes }) =>
          attributes.sequential === 'false' ? [members] : members.map((id) => [id]),
        ),
      );
    }
  }

  /** Returns the primitives that start before one, directly or not. */
  earlierThan(id: string): string[] {
    const found = new Set([id]);
    for (const each of found) for (const other of this.#before.get(each) ?? []) found.add(other);
    return [...found].slice(1);
  }
}
