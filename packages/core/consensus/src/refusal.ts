/**
 * The reason a request was rejected. A rejected request changes nothing.
 *
 * - `not-leader`: retry at `leader`, if it is known.
 * - `transferring`: a leadership transfer is in progress (always, on a witness); retry at the next leader.
 * - `overloaded`: too many uncommitted entries or pending reads; retry later.
 * - `own-term-not-committed`, `change-in-progress`: rule 4; retry after the next commit.
 * - `not-caught-up`: a member that is needed lags behind or has not replied recently.
 * - `no-majority-after`: the members that are reachable and have not stalled are not a majority of both the new and the old list.
 * - `is-leader`: transfer leadership first.
 * - `not-half`, `list-not-committed`: the log does not meet the conditions of rule 9.
 * - `not-claimed`: a witness object breaks the tie, and this member has not created it (rule 19).
 * - `still-loyal`: the other voter's leader lease may still be valid; retry shortly.
 */
export type RefusalReason =
  | 'not-leader'
  | 'transferring'
  | 'overloaded'
  | 'own-term-not-committed'
  | 'change-in-progress'
  | 'unknown-member'
  | 'already-member'
  | 'not-caught-up'
  | 'no-majority-after'
  | 'is-leader'
  | 'not-half'
  | 'list-not-committed'
  | 'not-claimed'
  | 'still-loyal';

/** A rejected request. */
export interface Refused {
  readonly ok: false;
  readonly reason: RefusalReason;
  readonly leader?: string | undefined;
}
