import type { HoldfastError } from '@holdfast/model';
import { type Envelope, encodeEnvelope, isBarredBy } from '@holdfast/protocol';

/** Enforces rule 10 across epochs: a node excluded by a forced recovery is notified and stops permanently. */
export class EpochGuard {
  readonly #ours: string;

  /** @param ours the identity of this node's cluster */
  constructor(ours: string) {
    this.#ours = ours;
  }

  /** Returns the notice to send for a rejected frame, if its sender was excluded by a forced recovery. */
  noticeFor(refusal: HoldfastError): Uint8Array | undefined {
    const { theirs } = refusal.details;
    if (refusal.code !== 'WRONG_CLUSTER' || typeof theirs !== 'string') return undefined;
    if (!isBarredBy(theirs, this.#ours)) return undefined;
    return encodeEnvelope({
      cluster: theirs,
      incarnation: 0,
      life: 'barred',
      parts: [{ kind: 'barred', cluster: this.#ours }],
    });
  }

  /** Returns the cluster's new identity if the message reports that this node has been excluded. */
  leftBehindBy(message: unknown): string | undefined {
    for (const part of (message as Envelope).parts ?? []) {
      if (part.kind === 'barred' && isBarredBy(this.#ours, part.cluster)) return part.cluster;
    }
    return undefined;
  }
}
