import { createHash, randomBytes, timingSafeEqual } from 'node:crypto';

/** A signed-in dashboard user and the credentials to present to the cluster. */
export interface DashboardUser {
  /** The display name. */
  readonly user: string;
  /** The token presented to the cluster. If absent, requests have this process's own permissions. */
  readonly token?: string;
}

/** Authenticates dashboard users. */
export interface Authenticator {
  /** Exchanges a sign-in secret for a session key. Returns undefined if the secret is invalid. */
  signIn(secret: string): Promise<string | undefined>;
  /** Returns the user of a session key, or undefined if the key is unknown or no longer valid. */
  userOf(key: string): Promise<DashboardUser | undefined>;
}

const KEY_BYTES = 32;
const MAX_KEYS = 100;

/**
 * Authenticates users of the loopback dashboard. Whoever has the URL printed on a terminal counts as that terminal's
 * user. Each URL works once and is then replaced by a new one.
 */
export class OneTimeUrlAuthenticator implements Authenticator {
  readonly #user: string;
  readonly #onNext: (secret: string) => void;
  readonly #keys = new Set<string>();
  #secret = newKey();

  /** @param onNext called with each new sign-in secret, including the first */
  constructor(user: string, onNext: (secret: string) => void) {
    this.#user = user;
    this.#onNext = onNext;
    onNext(this.#secret);
  }

  async signIn(secret: string): Promise<string | undefined> {
    if (!isSame(secret, this.#secret)) return undefined;
    const key = newKey();
    this.#keys.add(digest(key));
    for (const oldest of this.#keys) {
      if (this.#keys.size <= MAX_KEYS) break;
      this.#keys.delete(oldest);
    }
    this.#secret = newKey();
    this.#onNext(this.#secret);
    return key;
  }

  async userOf(key: string): Promise<DashboardUser | undefined> {
    return this.#keys.has(digest(key)) ? { user: this.#user } : undefined;
  }
}

function newKey(): string {
  return randomBytes(KEY_BYTES).toString('base64url');
}

function digest(text: string): string {
  return createHash('sha256').update(text).digest('base64url');
}

function isSame(one: string, other: string): boolean {
  return timingSafeEqual(Buffer.from(digest(one)), Buffer.from(digest(other)));
}
