import type { Author } from './author.ts';

/** Leave for one person to use the page over the network, as the cluster keeps it: without the token itself. */
export interface PageToken {
  /** Names it for `revoke`. */
  readonly id: string;
  /** Whom it is for; the access rules of the configuration know the person by that name. */
  readonly name: string;
  /** `operator`, `viewer`, or roles of the configuration; empty: those that it gives this name (`acl_target`). */
  readonly roles: readonly string[];
  /** SHA-256 of the token, as base64url. */
  readonly hash: string;
  /** Epoch milliseconds. */
  readonly expiresAtMs: number;
  readonly madeAtMs: number;
  /** User that made it. */
  readonly madeBy: string;
}

/** Roles that every cluster has: one may do everything, the other one see everything. */
export const PAGE_ROLES = { operator: 'operator', viewer: 'viewer' } as const;

/** Body of POST /v1/dashboard/tokens. */
export interface PageTokenRequest {
  readonly name: string;
  readonly roles: readonly string[];
  readonly validMs: number;
  /** The deed, for the audit record. */
  readonly origin: string;
}

/** Value of POST /v1/dashboard/tokens: the token is told this once. */
export interface PageTokenAnswer {
  readonly id: string;
  readonly token: string;
  readonly expiresAtMs: number;
}

/** A token as `holdfast dashboard token list` shows it. */
export type PageTokenReport = Omit<PageToken, 'hash'>;

/** Value of GET /v1/dashboard/visitor. */
export interface PageVisitor {
  readonly name: string;
  readonly roles: readonly string[];
}

/**
 * Authority of the cluster that signs the certificates of its pages, so that a browser has to trust one only. Every
 * member keeps it.
 */
export interface PageAuthority {
  /** PEM, as the key. */
  readonly certificate: string;
  readonly key: string;
  /** Hosts for which it was made: it may sign for these, their networks and domains alone. */
  readonly names: readonly string[];
  /** From then on a new one is made: what it signs must not outlive it. Epoch milliseconds. */
  readonly signsUntilMs: number;
}

/** Value of GET /v1/dashboard/authority: what browsers need of it, without the key. */
export type PageAuthorityReport = Omit<PageAuthority, 'key'>;

/** Request to the leader: puts a token on the list, or takes it off. From level 3. */
export type PageTokenChange =
  | {
      readonly kind: 'addPageToken';
      readonly token: PageToken;
      readonly origin: string;
      readonly by?: Author;
    }
  | { readonly kind: 'revokePageToken'; readonly id: string; readonly origin: string; readonly by?: Author }
  /** Proposes an authority, and is answered with the one that the cluster has from then on. From level 4. */
  | {
      readonly kind: 'pageAuthority';
      readonly authority: PageAuthority;
      readonly origin: string;
      readonly by?: Author;
    }
  /** Forgets the authority before its time, so that the next page proposes another one. From level 5. */
  | { readonly kind: 'endPageAuthority'; readonly origin: string; readonly by?: Author };
