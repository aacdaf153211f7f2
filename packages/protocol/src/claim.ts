import type { Author } from './author.ts';

/** The copy of a resource that has a name, as only one in the cluster does at a time. */
export interface ClaimReport {
  readonly name: string;
  readonly node: string;
  /** OCF_RESOURCE_INSTANCE of the copy; empty when no agent's action took it. */
  readonly copy: string;
  /** The copy's own word to the others. */
  readonly value: string;
}

/**
 * Request to the leader: a copy takes a name, or says another value with the one that it has; null: it gives it back;
 * absent: it only asks. Answered with the ClaimReport in force then, or null. From level 4.
 */
export interface ClaimRequest {
  readonly kind: 'claim';
  readonly name: string;
  readonly copy: string;
  readonly value?: string | null;
  /** Life of the member that is asked, which fills this in: what comes after its end counts for nothing. */
  readonly life?: { readonly node: string; readonly incarnation: number };
  readonly origin: string;
  readonly by?: Author;
}
