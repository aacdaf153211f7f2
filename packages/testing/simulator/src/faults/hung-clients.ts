import type { ApiRequest, ApiResponse } from '@holdfast/protocol';
import { SeededRandom } from '../world/random.ts';
import type { World } from '../world/world.ts';
import { repeatRandomly } from './repeat-randomly.ts';

const MEAN_PAUSE_MS = 10_000;
/** Maximum response time: the longest that a fencing request takes, plus a pause of the daemon. */
const MAX_RESPONSE_MS = 60_000;
const STREAM = 0x68756e67;
/** Maximum clients per burst. Exceeds the number of slots for staged changes. */
const MAX_AT_ONCE = 20;

interface PendingRequest {
  readonly host: string;
  readonly generation: unknown;
  readonly what: string;
  readonly atMs: number;
}

/**
 * Simulates bursts of clients that start a staged change and never finish it, or never read their response. They must
 * not block others permanently: every request gets a response, which frees its slot, and a staged change succeeds at
 * the end.
 */
export class HungClients {
  readonly #world: World;
  readonly #random: SeededRandom;
  readonly #pending = new Set<PendingRequest>();
  #lastId = 0;
  #outcome = 'no answer';

  constructor(world: World, seed: number) {
    this.#world = world;
    this.#random = new SeededRandom(seed ^ STREAM);
  }

  start(untilMs: number): void {
    const pauses = { random: this.#random, meanMs: MEAN_PAUSE_MS, untilMs };
    repeatRandomly(this.#world, pauses, () => this.#hang());
  }

  /** Submits a staged change from a well-behaved client, for the final check. */
  finish(): void {
    const id = this.#newId();
    const [host] = this.#world.design.hostNames;
    this.#send(host!, part(id), (staged) => {
      this.#outcome = describe(staged);
      if (!staged.ok) return;
      this.#send(
        host!,
        { kind: 'changeStaged', id, parts: 1, dryRun: true, origin: 'healthy' },
        (response) => {
          this.#outcome = describe(response);
        },
      );
    });
  }

  check(): void {
    const { checkers, queue, hosts } = this.#world;
    const report = (text: string) => checkers.report('L5-clients', text);
    if (this.#outcome !== 'done') report(`a large change after clients that hung: ${this.#outcome}`);
    for (const { host, generation, what, atMs } of this.#pending) {
      if (hosts.get(host)?.generation === generation && queue.nowMs - atMs > MAX_RESPONSE_MS)
        report(`${host} has not answered ${what} of ${Math.round(atMs)} ms`);
    }
  }

  #hang(): void {
    const host = this.#random.pick(this.#world.design.hostNames);
    const count = this.#random.integer(1, MAX_AT_ONCE);
    const begins = this.#random.chance(0.5);
    this.#world.note(`fault: ${count} clients of ${host} hang`);
    for (let each = 0; each < count; each++)
      this.#send(host, begins ? part(this.#newId()) : { kind: 'configuration' }, () => undefined);
  }

  #newId(): string {
    return `hung-${++this.#lastId}`;
  }

  #send(host: string, request: ApiRequest, onResponse: (response: ApiResponse) => void): void {
    const { queue, hosts } = this.#world;
    const pending = { host, generation: hosts.get(host)?.generation, what: request.kind, atMs: queue.nowMs };
    const accepted = this.#world.request(host, request, (response) => {
      this.#pending.delete(pending);
      onResponse(response);
    });
    if (accepted) this.#pending.add(pending);
  }
}

function part(id: string): ApiRequest {
  const value = { id: 'hung', rules: [], pairs: [{ id: 'hung-x', name: 'x', value: '1' }] };
  return {
    kind: 'stage',
    id,
    part: 0,
    operations: [{ kind: 'put', entity: { kind: 'resource-defaults', value } }],
  };
}

function describe(response: ApiResponse): string {
  return response.ok ? 'done' : response.error.message;
}
