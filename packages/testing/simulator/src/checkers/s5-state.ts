import type { NodeInspection } from '@holdfast/node';
import type { Report } from './finding.ts';

/** States are compared at the multiples of this index. A difference usually lasts, so a sample finds it. */
const SAMPLE_EVERY = 16;
const KEPT_SAMPLES = 64;

type View = Pick<NodeInspection, 'name' | 'appliedIndex' | 'stateText'>;

/** S5: equal applied indexes have equal states. The state hash cannot show it: it covers only commands and outcomes. */
export class StateChecker {
  readonly #samples = new Map<number, { text: string; by: string }>();
  readonly #report: Report;

  constructor(report: Report) {
    this.#report = report;
  }

  /** Called when a node's applied index has changed. */
  applied(view: View): void {
    if (view.appliedIndex % SAMPLE_EVERY === 0) this.compare(view);
  }

  /** Compares a node's state with the first one that was seen at its index. */
  compare(view: View): void {
    const { name, appliedIndex } = view;
    const text = view.stateText?.();
    if (text === undefined) return;
    const known = this.#samples.get(appliedIndex);
    if (!known) {
      this.#samples.set(appliedIndex, { text, by: name });
      if (this.#samples.size > KEPT_SAMPLES)
        this.#samples.delete(this.#samples.keys().next().value as number);
      return;
    }
    const fields = known.text === text ? '' : differingFields(known.text, text).join(', ');
    if (fields !== '')
      this.#report(
        'S5-log',
        `state at index ${appliedIndex} differs between ${name} and ${known.by} in ${fields}`,
      );
  }
}

function differingFields(oneText: string, otherText: string): string[] {
  const one = JSON.parse(oneText, sortKeys) as Record<string, unknown>;
  const other = JSON.parse(otherText, sortKeys) as Record<string, unknown>;
  return Object.keys({ ...one, ...other }).filter(
    (name) => JSON.stringify(one[name]) !== JSON.stringify(other[name]),
  );
}

/** Sorts the keys of objects in JSON. Their order is no part of the state: restoring a snapshot may change it. */
export function sortKeys(_key: string, value: unknown): unknown {
  if (typeof value !== 'object' || value === null || Array.isArray(value)) return value;
  return Object.fromEntries(Object.entries(value).sort(([a], [b]) => (a < b ? -1 : 1)));
}
