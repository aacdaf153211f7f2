import { type ControlClient, HoldfastError } from '@holdfast/client';
import type { Doorkeeper, Visitor } from './visitors.ts';

/** How long a validated token is cached, and therefore the longest delay before a revocation takes effect. */
const KNOWN_MS = 5_000;
const MOST_KNOWN = 200;

/** Authenticates users of the network dashboard by a cluster-wide token, which is also their session key. */
export class TokenVisitors implements Doorkeeper {
  readonly #clientFor: (token: string) => ControlClient;
  readonly #known = new Map<string, { readonly visitor: Visitor; readonly untilMs: number }>();

  constructor(clientFor: (token: string) => ControlClient) {
    this.#clientFor = clientFor;
  }

  async admit(secret: string): Promise<string | undefined> {
    return (await this.visitorOf(secret)) && secret;
  }

  /** @throws HoldfastError if the cluster cannot be queried */
  async visitorOf(token: string): Promise<Visitor | undefined> {
    const known = this.#known.get(token);
    if (known && known.untilMs > performance.now()) return known.visitor;
    this.#known.delete(token);
    // Reject anything that is not a well-formed token, because the value is sent on in an HTTP header.
    if (!/^[\w-]{20,100}$/.test(token)) return undefined;
    try {
      const { name, roles } = await this.#clientFor(token).pageVisitor();
      const visitor = { user: roles.length > 0 ? `${name} (${roles.join(', ')})` : name, token };
      this.#known.set(token, { visitor, untilMs: performance.now() + KNOWN_MS });
      const [oldest] = this.#known.keys();
      if (this.#known.size > MOST_KNOWN && oldest !== undefined) this.#known.delete(oldest);
      return visitor;
    } catch (error) {
      if (error instanceof HoldfastError && error.code === 'SIGN_IN_REFUSED') return undefined;
      throw error;
    }
  }
}
