import type { TimedPart } from '@holdfast/cluster-state';
import { findUnsupported } from '@holdfast/model';
import type { OwnershipRecord } from '@holdfast/protocol/log';
import type { Uses } from '../../node-context.ts';

type Context = Uses<'replica'>;

/**
 * Releases the ownership records that an earlier version granted for connections to remote nodes. A connection is not a
 * process and is never probed, so nothing else would release its record, and its owner could not leave the cluster.
 */
export class RemoteConnectionCleanup implements TimedPart {
  readonly #context: Context;
  #isDone = false;

  constructor(context: Context) {
    this.#context = context;
  }

  /** Runs once per term, because this leader never grants ownership of a connection. */
  advance(): void {
    if (this.#isDone) return;
    this.#isDone = true;
    const { replica } = this.#context;
    const unsupported = findUnsupported(replica.state.configuration.configuration);
    if (unsupported.length === 0) return;
    const isConnection = (instance: string): boolean =>
      unsupported.some(({ kind, id, guest }) => {
        if (kind === 'connection') return instance === id;
        if (replica.facts.primitives.has(instance)) return false;
        return instance === guest || (kind === 'bundled' && /^(.*)-\d+$/.exec(instance)?.[1] === id);
      });
    const ownershipRecords = [...replica.state.holders].flatMap(([instance, holders]): OwnershipRecord[] =>
      isConnection(instance) ? holders.map(({ node, incarnation }) => ({ instance, node, incarnation })) : [],
    );
    if (ownershipRecords.length > 0)
      replica.propose([{ kind: 'release', holdings: ownershipRecords, evidence: 'stopped' }]);
  }
}
