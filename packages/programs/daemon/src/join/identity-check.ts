import { HoldfastError } from '@holdfast/model';
import type { LinkState, TransportPeer } from '@holdfast/ports';
import type { IdentityStanding, MemberTiming } from '@holdfast/protocol';

/** Queries the other nodes for the status of this daemon's identity. */
export type QueryIdentity = (timeoutMs?: number) => Promise<readonly IdentityStanding[]>;

/** Time between two queries, unless the timing calls for another. Milliseconds. */
const ROUND_MS = 1000;
/** Number of rounds in which another process must be seen using the identity to prove a duplicate. */
const ROUNDS = 3;
/**
 * Minimum silence that this node's identity must have shown if this host has rebooted. A shorter silence may mean that
 * the original is only busy and this host is its clone. If the clone started, the cluster would accept its report that
 * no resources are running. Milliseconds.
 */
const BOOT_MS = 5000;
/**
 * Timeout of the second query after a boot, if no node has answered the first. A busy host can need longer for its
 * handshakes than the usual timeout, which is short because it delays every start while a node is off. Milliseconds.
 */
const SECOND_QUERY_MS = 5000;

/** Returns the status of a peer's identity, in response to its query. */
export function identityStatusOf(
  peer: TransportPeer | undefined,
  links: readonly LinkState[],
): IdentityStanding {
  if (peer?.role === 'asker') return { kind: 'replaced', ...(peer.removal ? { removal: peer.removal } : {}) };
  // A process whose streams are stuck is still running, and must not be replaced by its clone.
  const silences = links.flatMap(({ peer: name, silentMs, datagramSilentMs = silentMs }) =>
    name === peer?.name ? [silentMs, datagramSilentMs] : [],
  );
  return { kind: 'member', silentMs: silences.length === 0 ? null : Math.min(...silences) };
}

/**
 * Refuses to start if another process is using this node's identity. This host is then a clone, and the running
 * original keeps the identity. A predecessor that was just killed stays silent, so it is not mistaken for a running
 * original.
 * @param hasBooted whether the store was last used during another boot or on another host
 * @param hasMoved whether it was last used on other hardware. Silence then does not show that the original is off.
 * @throws HoldfastError MEMBER_COPIED, MEMBER_MOVED, MEMBER_REPLACED
 */
export async function refuseDuplicateIdentity(
  ask: QueryIdentity,
  facts: { readonly name: string; readonly stateDir: string },
  { heartbeatIntervalMs, detectionTimeoutMs }: MemberTiming,
  hasBooted = false,
  hasMoved = false,
): Promise<void> {
  // A round spans at least two heartbeats. It need not exceed the detection timeout, after which a node is lost.
  const roundMs = Math.max(2 * heartbeatIntervalMs, Math.min(ROUND_MS, detectionTimeoutMs));
  const quietMs = hasBooted ? Math.max(BOOT_MS, roundMs) : roundMs;
  for (let activeRounds = 0; activeRounds < ROUNDS;) {
    let responses = await ask();
    if (responses.length === 0 && hasBooted) responses = await ask(SECOND_QUERY_MS);
    if (responses.length === 0 && hasMoved) throw new HoldfastError('MEMBER_MOVED', facts);
    refuseReplaced(responses, facts);
    const silences = responses.map((response) => (response.kind === 'member' ? response.silentMs : null));
    const silentMs = Math.min(...silences.map((each) => each ?? Number.POSITIVE_INFINITY));
    if (silentMs >= quietMs) return;
    if (silentMs < roundMs) activeRounds++;
    await new Promise((resolve) => setTimeout(resolve, roundMs));
  }
  throw new HoldfastError('MEMBER_COPIED', facts);
}

/** @throws HoldfastError MEMBER_REPLACED if any peer reports that this node was replaced or removed */
function refuseReplaced(
  responses: readonly IdentityStanding[],
  facts: { readonly name: string; readonly stateDir: string },
): void {
  const replaced = responses.filter((response) => response.kind === 'replaced');
  if (replaced.length === 0) return;
  const removal = replaced.find((response) => response.removal)?.removal;
  const problem = removal
    ? `${removal.by} removed it at ${new Date(removal.atMs).toISOString()}`
    : 'another host has replaced it';
  throw new HoldfastError('MEMBER_REPLACED', { ...facts, problem });
}

/** Initial and maximum interval between identity checks while there is no leader. Milliseconds. */
const MIN_CHECK_INTERVAL_MS = 5_000;
const MAX_CHECK_INTERVAL_MS = 60_000;

export interface ReplacementWatchOptions {
  readonly name: string;
  readonly stateDir: string;
  readonly knowsLeader: () => boolean;
  /** Whether this node may run resources without a leader. The checks then do not back off. @default false */
  readonly mayActAlone?: () => boolean;
  readonly ask: QueryIdentity;
  readonly onReplaced: (error: HoldfastError) => void;
}

/** While this node has no leader, periodically checks whether it has been replaced or removed. */
export class ReplacementWatch {
  readonly #options: ReplacementWatchOptions;
  #timer: NodeJS.Timeout | undefined;
  #pauseMs = MIN_CHECK_INTERVAL_MS;
  #wasLeaderless = false;

  constructor(options: ReplacementWatchOptions) {
    this.#options = options;
  }

  start(): void {
    this.#timer = setTimeout(() => void this.#check(), this.#pauseMs);
    this.#timer.unref();
  }

  stop(): void {
    clearTimeout(this.#timer);
    this.#timer = undefined;
  }

  async #check(): Promise<void> {
    const { knowsLeader, mayActAlone, ask, onReplaced } = this.#options;
    if (knowsLeader()) {
      this.#wasLeaderless = false;
      this.#pauseMs = MIN_CHECK_INTERVAL_MS;
    } else if (this.#wasLeaderless) {
      if (!mayActAlone?.()) this.#pauseMs = Math.min(2 * this.#pauseMs, MAX_CHECK_INTERVAL_MS);
      try {
        refuseReplaced(await ask(), this.#options);
      } catch (error) {
        if (error instanceof HoldfastError) onReplaced(error);
      }
    } else this.#wasLeaderless = true;
    if (this.#timer) this.start();
  }
}
