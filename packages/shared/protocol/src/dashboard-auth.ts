import type { Author } from './author.ts';

// In the published and stored names of this file, "page" means the dashboard.

/** A dashboard access token as the cluster stores it: only the hash of the secret is kept. */
export interface DashboardToken {
  /** The id by which the token is revoked. */
  readonly id: string;
  /** The name of the token's user, as the ACLs in the configuration refer to it. */
  readonly name: string;
  /** `operator`, `viewer` or configured ACL roles. If empty, the roles of the user's `acl_target` apply. */
  readonly roles: readonly string[];
  /** SHA-256 of the token, as base64url. */
  readonly hash: string;
  /** Epoch milliseconds. */
  readonly expiresAtMs: number;
  readonly madeAtMs: number;
  /** The user who created the token. */
  readonly madeBy: string;
}

/** The built-in dashboard roles: `operator` has full access and `viewer` is read-only. */
export const DASHBOARD_ROLES = { operator: 'operator', viewer: 'viewer' } as const;

/** Body of POST /v1/dashboard/tokens. */
export interface DashboardTokenRequest {
  readonly name: string;
  readonly roles: readonly string[];
  readonly validMs: number;
  /** A description of the request, for the audit record. */
  readonly origin: string;
}

/** Response of POST /v1/dashboard/tokens. This is the only time that the secret is disclosed. */
export interface DashboardTokenAnswer {
  readonly id: string;
  readonly token: string;
  readonly expiresAtMs: number;
}

/** A token as `holdfast dashboard token list` shows it. */
export type DashboardTokenReport = Omit<DashboardToken, 'hash'>;

/** Response of GET /v1/dashboard/visitor: the authenticated dashboard user. */
export interface DashboardVisitor {
  readonly name: string;
  readonly roles: readonly string[];
}

/** The cluster's CA for dashboards, stored on every node, so that a browser needs to trust only one certificate. */
export interface DashboardAuthority {
  /** The CA certificate. It and `key` are in PEM format. */
  readonly certificate: string;
  readonly key: string;
  /** The hosts for which the CA may sign. A CA of a version up to 0.9.0 also covers their networks and domains. */
  readonly names: readonly string[];
  /** When the CA is replaced, so that no certificate it signs outlives it. Epoch milliseconds. */
  readonly signsUntilMs: number;
}

/** Response of GET /v1/dashboard/authority: the dashboard CA without its private key. */
export type DashboardAuthorityReport = Omit<DashboardAuthority, 'key'>;

/** A request to the leader to add or revoke a dashboard token, or to change the CA. */
export type DashboardTokenChange =
  | {
      readonly kind: 'addPageToken';
      readonly token: DashboardToken;
      readonly origin: string;
      readonly by?: Author;
    }
  | { readonly kind: 'revokePageToken'; readonly id: string; readonly origin: string; readonly by?: Author }
  /** Proposes a dashboard CA. The response is the CA in effect afterwards. */
  | {
      readonly kind: 'pageAuthority';
      readonly authority: DashboardAuthority;
      readonly origin: string;
      readonly by?: Author;
    }
  /** Deletes the dashboard CA, so that the next dashboard proposes a new one. */
  | { readonly kind: 'endPageAuthority'; readonly origin: string; readonly by?: Author };
