import type { ApiRequest } from '@holdfast/protocol';
import { DATABASE } from '../workload/extras.ts';

/** The promotion scores that the simulated database agent sets after each run. */
export class PromotionScores {
  readonly #scores = new Map<string, number>();
  /** The resource id under which each host last ran the database agent, which changes on a rename. */
  readonly ids = new Map<string, string>();
  readonly #send: (host: string, request: ApiRequest) => void;

  constructor(send: (host: string, request: ApiRequest) => void) {
    this.#send = send;
  }

  /** Changes a host's promotion score, starting with the agent's next run. */
  prefer(host: string, score: number): void {
    this.#scores.set(host, score);
  }

  publish(node: string): void {
    const value = String(this.#scores.get(node) ?? 10);
    const name = `master-${this.ids.get(node) ?? DATABASE}`;
    const attribute = { node, name, value, lifetime: 'reboot' } as const;
    this.#send(node, { kind: 'attribute', ...attribute, origin: 'agent' });
  }
}
