import type { ReportRegistry } from '@holdfast/cluster-state';
import type { ReplicatedCommand } from '@holdfast/protocol/log';
import { executingNode, type GraphWalker, isProbe } from '@holdfast/transition';
import type { Uses } from '../../node-context.ts';

type Context = Uses<'replica'>;

/** Commits `probed` once all probes of an incarnation are recorded. Only then may it start resources (rule 6). */
export class ProbeTracker {
  readonly #context: Context;
  readonly #reports: ReportRegistry;
  /** The nodes, with their incarnation, whose probes are part of the current transition. */
  readonly #unprobed = new Map<string, number>();
  readonly #onRefused: () => void;
  #recording = 0;

  constructor(context: Context, reports: ReportRegistry, onRefused: () => void) {
    this.#onRefused = onRefused;
    this.#context = context;
    this.#reports = reports;
  }

  get isRecording(): boolean {
    return this.#recording > 0;
  }

  /** Called for each new transition, which contains the probes of every node that has reported but is unprobed. */
  start(): void {
    this.#unprobed.clear();
    for (const { name, status, probed, incarnation } of this.#context.replica.state.members.values()) {
      const isKnown = this.#reports.current(name, incarnation) !== undefined;
      if (status === 'admitted' && !probed && isKnown) this.#unprobed.set(name, incarnation);
    }
  }

  /** Proposes `probed` entries for the nodes whose probes in this transition have finished. */
  review(walker: GraphWalker): void {
    if (this.#unprobed.size === 0) return;
    const { replica } = this.#context;
    const commands: ReplicatedCommand[] = [];
    for (const [node, incarnation] of this.#unprobed) {
      const record = replica.state.members.get(node);
      if (hasOpenProbe(walker, node) && record?.incarnation === incarnation) continue;
      this.#unprobed.delete(node);
      if (record?.status === 'admitted' && !record.probed && record.incarnation === incarnation) {
        commands.push({ kind: 'probed', node, incarnation });
      }
    }
    if (commands.length === 0) return;
    this.#recording++;
    replica.propose(commands, (outcomes) => {
      this.#recording--;
      if (outcomes === null) this.#onRefused();
    });
  }
}

/** Returns true if the transition has an unfinished probe on this node. */
export function hasOpenProbe(walker: GraphWalker, node: string): boolean {
  return walker.hasOpen((action) => isProbe(action) && executingNode(action) === node);
}
