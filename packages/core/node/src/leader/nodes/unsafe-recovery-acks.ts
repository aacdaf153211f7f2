import type { ReportRegistry } from '@holdfast/cluster-state';
import type { Uses } from '../../node-context.ts';

type Context = Uses<'replica'>;

/**
 * Commits an entry once every admitted node has applied a change to `unsafe-recovery` or its delay. The option (rule
 * 17) relies on a node stopping its own resources when it is cut off, so it is valid only for nodes that know the
 * setting. A node that joins or rejoins later knows the setting by the time its probes are recorded.
 */
export class UnsafeRecoveryAcks {
  readonly #context: Context;
  readonly #reports: ReportRegistry;
  #proposedIndex = -1;

  constructor(context: Context, reports: ReportRegistry) {
    this.#context = context;
    this.#reports = reports;
  }

  advance(): void {
    const { replica } = this.#context;
    const { unsafeSince: index, unsafeKnown, members } = replica.state;
    if (unsafeKnown || this.#proposedIndex === index) return;
    for (const { name, status, incarnation } of members.values()) {
      if (status !== 'admitted') continue;
      const entry = this.#reports.current(name, incarnation);
      if (!entry || entry.appliedIndex < index) return;
    }
    this.#proposedIndex = index;
    replica.propose([{ kind: 'unsafeKnown', index }]);
  }
}
