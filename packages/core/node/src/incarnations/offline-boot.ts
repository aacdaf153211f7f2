import { refusal } from '@holdfast/cluster-state';
import type { NodeInput, NodeOutput } from '../io.ts';
import type { RunningNodeInit } from '../node-services.ts';
import { Outbox } from '../outbox.ts';
import { RunningNode } from '../running-node.ts';

/**
 * Stands in for an incarnation that is not on disk. The instances of its predecessor may still run, and rule 15 applies
 * to them, so it runs a node that is offline (see `Outbox.isOffline`) on what the store holds.
 *
 * That node writes nothing, and is discarded once the incarnation is on disk. It has not listened to its peers, so its
 * timers would take them for lost. The real node probes whatever the stand-in has stopped.
 */
export class OfflineBoot {
  readonly node: RunningNode;
  readonly #outbox: Outbox;
  readonly #target: Outbox;
  readonly #runs = new Set<number>();
  readonly #requests = new Set<number>();

  constructor(init: Omit<RunningNodeInit, 'persist' | 'raiseIncarnation'>) {
    this.#target = init.outbox;
    this.#outbox = new Outbox(init.options.name, init.options.clusterUuid);
    this.#outbox.isOffline = true;
    const never = () => undefined;
    this.node = new RunningNode({ ...init, outbox: this.#outbox, persist: never, raiseIncarnation: never });
  }

  handle(input: NodeInput, nowMs: number, wallMs: number): void {
    this.#noteResult(input);
    if (input.kind === 'request') this.#requests.add(input.requestId);
    this.node.handle(input, nowMs, wallMs);
    for (const output of this.#outbox.take()) this.#forward(output);
  }

  /**
   * Ends the stand-in, unless an agent still runs after this input: the real node must neither overlap with that run
   * nor get its result. Returns whether it has ended.
   */
  tryEnd(input: NodeInput): boolean {
    this.#noteResult(input);
    if (this.#runs.size > 0) return false;
    for (const requestId of this.#requests)
      this.#target.emit({ kind: 'answer', requestId, response: refusal('NO_LEADER') });
    return true;
  }

  #noteResult(input: NodeInput): void {
    if (input.kind === 'agentResult' || input.kind === 'fenceResult') this.#runs.delete(input.result.runId);
  }

  #forward(output: NodeOutput): void {
    if (output.kind === 'runAgent' || output.kind === 'runFence') this.#runs.add(output.run.runId);
    if (output.kind === 'answer') this.#requests.delete(output.requestId);
    if (output.kind === 'exit') this.#target.last = output;
    else this.#target.emit(output);
  }
}
