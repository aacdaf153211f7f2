import type { DashboardAuthority, DashboardToken } from '@holdfast/protocol';
import type { ReplicatedCommand } from '@holdfast/protocol/log';

/** Maximum number of dashboard tokens. */
export const MAX_TOKENS = 200;

/** The fields of a snapshot. They keep the spelling "page", which earlier versions have stored. */
export interface StoredCredentials {
  readonly pageTokens?: readonly DashboardToken[];
  readonly pageAuthority?: DashboardAuthority;
}

type DashboardCommand = Extract<
  ReplicatedCommand,
  { readonly kind: 'pageToken' | 'pageTokenEnd' | 'pageAuthority' | 'pageAuthorityEnd' }
>;

/** The dashboard's access tokens and CA. They are replicated, so that they survive the loss of any node. */
export class DashboardCredentials {
  #tokens: readonly DashboardToken[] = [];

  /** The CA that signs dashboard certificates; undefined if there is none yet. */
  authority: DashboardAuthority | undefined;

  get list(): readonly DashboardToken[] {
    return this.#tokens;
  }

  /** Returns true if another token would evict an unexpired one. */
  isFull(atMs: number): boolean {
    return this.#tokens.filter(({ expiresAtMs }) => expiresAtMs > atMs).length >= MAX_TOKENS;
  }

  /** Returns the CA if it may still sign at the given time. */
  authorityAt(atMs: number): DashboardAuthority | undefined {
    const { authority } = this;
    return authority && authority.signsUntilMs > atMs ? authority : undefined;
  }

  /** Applies a command and returns the result for the client. */
  apply(command: DashboardCommand): DashboardAuthority | 'void' | null {
    if (command.kind === 'pageAuthority') {
      // Two nodes may have proposed a CA at once. Keep the first, so that browsers need to trust only one.
      this.authority = this.authorityAt(command.atMs) ?? command.authority;
      return this.authority;
    }
    if (command.kind === 'pageAuthorityEnd') {
      this.authority = undefined;
      return null;
    }
    if (command.kind === 'pageTokenEnd') return this.remove(command.id) ? null : 'void';
    this.add(command.token, command.atMs);
    return null;
  }

  /** Adds a token, and drops those that have expired by `atMs`, the timestamp of the log entry. */
  add(token: DashboardToken, atMs: number): void {
    const left = this.#tokens.filter(({ id, expiresAtMs }) => id !== token.id && expiresAtMs > atMs);
    const sorted = [...left, token].sort((a, b) => b.expiresAtMs - a.expiresAtMs);
    this.#tokens = sorted.slice(0, MAX_TOKENS);
  }

  remove(id: string): boolean {
    const before = this.#tokens.length;
    this.#tokens = this.#tokens.filter((each) => each.id !== id);
    return this.#tokens.length < before;
  }

  /** Restores the tokens and CA from a snapshot. Older snapshots lack these fields. */
  restore({ pageTokens = [], pageAuthority }: StoredCredentials): void {
    this.#tokens = pageTokens;
    this.authority = pageAuthority;
  }

  /** Returns the snapshot fields. They are omitted while empty. */
  toSnapshot(): StoredCredentials {
    return {
      ...(this.#tokens.length > 0 ? { pageTokens: this.#tokens } : {}),
      ...(this.authority ? { pageAuthority: this.authority } : {}),
    };
  }
}
