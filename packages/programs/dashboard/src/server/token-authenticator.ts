import { type ControlClient, HoldfastError } from '@holdfast/client';
import type { Authenticator, DashboardUser } from './authenticator.ts';

/** How long a validated token is cached, and therefore the longest delay before a revocation takes effect. */
const CACHE_TTL_MS = 5_000;
const MAX_CACHED = 200;

/** Authenticates users of the network dashboard by a cluster-wide token, which is also their session key. */
export class TokenAuthenticator implements Authenticator {
  readonly #clientFor: (token: string) => ControlClient;
  readonly #cache = new Map<string, { readonly dashboardUser: DashboardUser; readonly untilMs: number }>();

  constructor(clientFor: (token: string) => ControlClient) {
    this.#clientFor = clientFor;
  }

  async signIn(secret: string): Promise<string | undefined> {
    return (await this.userOf(secret)) && secret;
  }

  /** @throws HoldfastError if the cluster cannot be queried */
  async userOf(token: string): Promise<DashboardUser | undefined> {
    const cached = this.#cache.get(token);
    if (cached && cached.untilMs > performance.now()) return cached.dashboardUser;
    this.#cache.delete(token);
    // Reject anything that is not a well-formed token, because the value is sent on in an HTTP header.
    if (!/^[\w-]{20,100}$/.test(token)) return undefined;
    try {
      const { name, roles } = await this.#clientFor(token).dashboardVisitor();
      const dashboardUser = { user: roles.length > 0 ? `${name} (${roles.join(', ')})` : name, token };
      this.#cache.set(token, { dashboardUser, untilMs: performance.now() + CACHE_TTL_MS });
      const [oldest] = this.#cache.keys();
      if (this.#cache.size > MAX_CACHED && oldest !== undefined) this.#cache.delete(oldest);
      return dashboardUser;
    } catch (error) {
      if (error instanceof HoldfastError && error.code === 'SIGN_IN_REFUSED') return undefined;
      throw error;
    }
  }
}
