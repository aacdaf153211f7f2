import type { ApiRequest } from '@holdfast/protocol';
import { DATABASE } from '../workload/extras.ts';

/** Promotion scores that the agent of the database sets with each of its answers. */
export class PromotionScores {
  /** Score by which each host wants the database promoted. */
  readonly #scores = new Map<string, number>();
  /** Id under which each host last ran the agent of a database that was renamed. */
  readonly ids = new Map<string, string>();
  readonly #ask: (host: string, request: ApiRequest) => void;

  constructor(ask: (host: string, request: ApiRequest) => void) {
    this.#ask = ask;
  }

  /** From now on the database would rather, or rather not, be promoted there. */
  prefer(host: string, score: number): void {
    this.#scores.set(host, score);
  }

  tell(node: string): void {
    const value = String(this.#scores.get(node) ?? 10);
    const name = `master-${this.ids.get(node) ?? DATABASE}`;
    const attribute = { node, name, value, lifetime: 'reboot' } as const;
    this.#ask(node, { kind: 'attribute', ...attribute, origin: 'agent' });
  }
}
