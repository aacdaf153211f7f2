import type { ReportRegistry } from '@holdfast/cluster-state';
import type { ReplicatedCommand } from '@holdfast/protocol/log';
import { executingNode, type GraphWalker, isProbe } from '@holdfast/transition';
import type { Uses } from '../../node-context.ts';

type Context = Uses<'replica'>;

/**
 * Commits `probed` once all probes of an incarnation are recorded. Only then may it start resources (rule 6). It is
 * committed again after the probes of resources that were added or refreshed since.
 */
export class ProbeTracker {
  readonly #context: Context;
  readonly #reports: ReportRegistry;
  /** The nodes, with their incarnation, whose probes are part of the current transition. */
  readonly #unprobed = new Map<string, number>();
  /** The log index of the newest probes that the current transition includes; 0 if the log has none. */
  #index = 0;
  readonly #onRefused: () => void;
  #recording = 0;

  constructor(context: Context, reports: ReportRegistry, onRefused: () => void) {
    this.#onRefused = onRefused;
    this.#context = context;
    this.#reports = reports;
  }

  /** Whether the first `probed` of an incarnation is being committed. */
  get isRecording(): boolean {
    return this.#recording > 0;
  }

  /**
   * Called for each new transition, which contains the probes of every node that has reported but is unprobed.
   * @param cutOff the nodes for which the transition has no actions
   */
  start(cutOff: readonly string[]): void {
    const { members, unprobed } = this.#context.replica.state;
    this.#unprobed.clear();
    this.#index = unprobed.newestIndex;
    for (const { name, status, probed, probedIndex = 0, incarnation } of members.values()) {
      const isKnown = this.#reports.current(name, incarnation) !== undefined && !cutOff.includes(name);
      if (status === 'admitted' && (!probed || probedIndex < this.#index) && isKnown)
        this.#unprobed.set(name, incarnation);
    }
  }

  /** Proposes `probed` entries for the nodes whose probes in this transition have finished. */
  review(walker: GraphWalker): void {
    if (this.#unprobed.size === 0) return;
    const { replica } = this.#context;
    const { members } = replica.state;
    const index = this.#index;
    const commands: ReplicatedCommand[] = [];
    let isAwaited = false;
    for (const [node, incarnation] of this.#unprobed) {
      const record = members.get(node);
      if (walker.hasOpenProbe(node) && record?.incarnation === incarnation) continue;
      this.#unprobed.delete(node);
      if (record?.status !== 'admitted' || record.incarnation !== incarnation) continue;
      const isNewer =
        (record.probedIndex ?? 0) < index && !this.#hasUnansweredProbe(walker, node, incarnation);
      if (!record.probed || isNewer)
        commands.push({ kind: 'probed', node, incarnation, ...(isNewer && { index }) });
      isAwaited ||= !record.probed;
    }
    if (commands.length === 0) return;
    if (isAwaited) this.#recording++;
    replica.propose(commands, (outcomes) => {
      if (isAwaited) this.#recording--;
      if (outcomes === null) this.#onRefused();
    });
  }

  /** A probe also ends without a result, if it times out in transit or its node is cut off. */
  #hasUnansweredProbe(walker: GraphWalker, node: string, incarnation: number): boolean {
    const histories = this.#reports.current(node, incarnation)?.histories;
    return walker
      .failedActions()
      .some(
        (action) =>
          isProbe(action) && executingNode(action) === node && !histories?.has(action.resource?.id ?? ''),
      );
  }
}
