import type { Author } from './author.ts';

/** The holder of a claim: a named, cluster-wide lock that one resource instance holds at a time. */
export interface ClaimReport {
  readonly name: string;
  readonly node: string;
  // The published name for the instance, here and in `ClaimRequest`.
  /** OCF_RESOURCE_INSTANCE of the holder; empty if the claim was not taken by a resource agent. */
  readonly copy: string;
  /** A value that the holder publishes to the other instances. */
  readonly value: string;
}

/**
 * A request to the leader about a claim. A string `value` acquires the claim or updates its value, null releases it,
 * and no value only queries it. The response is the resulting ClaimReport, or null.
 */
export interface ClaimRequest {
  readonly kind: 'claim';
  readonly name: string;
  readonly copy: string;
  readonly value?: string | null;
  /** The receiving node's incarnation, filled in by that node. The request is void once that incarnation exits. */
  readonly life?: { readonly node: string; readonly incarnation: number };
  readonly origin: string;
  readonly by?: Author;
}
