import { DlmController, type KernelAction } from '@holdfast/dlm';
import type {
  ApiRequest,
  ApiResponse,
  DlmBatchAnswer,
  DlmLockspace,
  DlmRequest,
  DlmView,
} from '@holdfast/protocol';
import type { DlmChecker } from '../checkers/s26-dlm.ts';
import type { EventQueue } from '../world/event-queue.ts';
import type { SeededRandom } from '../world/random.ts';
import { DlmKernel } from './dlm-kernel.ts';

/** The parts of the world that the DLM's agent and keeper use. */
export interface DlmWorld {
  readonly queue: EventQueue;
  readonly checkers: { readonly dlm: DlmChecker };
  host(name: string): { readonly generation: number };
  note(text: string): void;
  request(name: string, request: ApiRequest, onResponse: (response: ApiResponse) => void): boolean;
}

const RETRY_MS = 250;
/** The process sometimes reads a response this late, so that it skips states and acts on outdated ones. */
const STALL_MS = 500;

/** The controller process of a host, as in resource-agents/ocf/dlm/dlm-keeper.ts. It outlives the host's daemon. */
export class DlmKeeper {
  readonly kernel: DlmKernel;
  readonly #world: DlmWorld;
  readonly #random: SeededRandom;
  readonly #controller: DlmController;
  /** For each request that lacks its response, the function that fails it. */
  readonly #connections = new Set<() => void>();
  #isSubmitting = false;
  #isKilled = false;

  constructor(world: DlmWorld, host: string, random: SeededRandom) {
    this.#world = world;
    this.#random = random;
    const controller = new DlmController(`${host}-${random.uint32()}`, host);
    this.#controller = controller;
    this.kernel = new DlmKernel(host, world.checkers.dlm, {
      online: (lockspace) => {
        world.note(`${host}: mount ${lockspace}`);
        controller.join(lockspace);
        this.#carryOut([]);
      },
      offline: (lockspace) => {
        world.note(`${host}: unmount ${lockspace}`);
        controller.leave(lockspace);
        this.#carryOut([]);
      },
      lockRequest: (request) => this.#carryOut(controller.request(request)),
    });
    this.#followState();
  }

  get isRunning(): boolean {
    return !this.#isKilled && this.#controller.phase !== 'expelled';
  }

  get isReady(): boolean {
    return this.isRunning && this.#controller.phase === 'registered';
  }

  kill(): void {
    this.#isKilled = true;
  }

  daemonDied(): void {
    for (const fail of [...this.#connections]) fail();
  }

  #followState(): void {
    this.#post<DlmView>({ kind: 'dlmView', after: this.#controller.version }, (view) => {
      if (!view) this.#controller.reconnected();
      this.#carryOut(view ? this.#controller.observe(view) : [], view?.lockspaces);
      if (this.isRunning) this.#followState();
    });
  }

  #submitOperations(): void {
    const batch = this.#isSubmitting || !this.isRunning ? undefined : this.#controller.nextBatch();
    if (!batch) return;
    this.#isSubmitting = true;
    this.#post<DlmBatchAnswer>({ kind: 'dlm', batch }, (answer) => {
      if (answer) this.#controller.submitted(batch, answer);
      this.#world.queue.after(batch.register ? RETRY_MS : 0, () => {
        this.#isSubmitting = false;
        this.#submitOperations();
      });
    });
  }

  #carryOut(actions: readonly KernelAction[], lockspaces: readonly DlmLockspace[] = []): void {
    const generationOf = (name: string) => lockspaces.find((each) => each.name === name)?.generation ?? 0;
    for (const action of actions) {
      if (action.kind !== 'reply') this.#world.note(`${this.kernel.host}: DLM ${JSON.stringify(action)}`);
      this.kernel.apply(action, generationOf);
    }
    this.#submitOperations();
  }

  /** Sends a request to the daemon. After a failure it pauses, and then passes undefined to `handle`. */
  #post<Value>(request: DlmRequest, handle: (value: Value | undefined) => void): void {
    const finish = (value?: Value): void => {
      if (!this.#connections.delete(finish)) return;
      const delayMs = this.#random.chance(0.02) ? STALL_MS : this.#random.exponential(1);
      this.#world.queue.after(value === undefined ? RETRY_MS : delayMs, () => {
        if (this.isRunning) handle(value);
      });
    };
    this.#connections.add(finish);
    const isSent = this.#world.request(this.kernel.host, request, (response) =>
      finish(response.ok ? (response.value as Value) : undefined),
    );
    if (!isSent) finish();
  }
}
