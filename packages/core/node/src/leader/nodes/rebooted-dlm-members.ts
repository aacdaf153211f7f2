import type { ReportRegistry } from '@holdfast/cluster-state';
import type { Uses } from '../../node-context.ts';
import { KeyedProposals } from '../../replicated/keyed-proposals.ts';

type Context = Uses<'replica'>;

/**
 * Removes the DLM controller of a node that has rebooted without being fenced (rule 26). The other members of its
 * lockspaces would otherwise wait for its locks until the node starts a new controller, which it may never do.
 */
export class RebootedDlmMembers {
  readonly #context: Context;
  readonly #reports: ReportRegistry;
  /** The nodes whose removal is in flight. */
  readonly #dropping: KeyedProposals<string>;

  constructor(context: Context, reports: ReportRegistry) {
    this.#context = context;
    this.#dropping = new KeyedProposals(context.replica);
    this.#reports = reports;
  }

  advance(): void {
    const { replica } = this.#context;
    for (const { node, incarnation } of replica.state.dlm.registrations()) {
      const member = replica.state.members.get(node);
      const report =
        member?.status === 'admitted' ? this.#reports.current(node, member.incarnation) : undefined;
      if (!report || incarnation >= report.bootSince || this.#dropping.has(node)) continue;
      this.#dropping.propose([node], [{ kind: 'dlmDrop', node, incarnation }]);
    }
  }
}
