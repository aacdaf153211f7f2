import { HoldfastError } from '@holdfast/model';
import {
  FEATURE_LEVEL,
  formatTiming,
  isSameTiming,
  type JoinGrant,
  type JoinToken,
  type MemberTiming,
} from '@holdfast/protocol';
import type { NodeAdapters } from '../lifecycle/node-adapters.ts';
import type { DaemonLogger } from '../logging/pino-logger.ts';
import { joinCluster } from './join-cluster.ts';

/** The joining node's details and its join token. */
export interface JoinAttempt {
  readonly token: JoinToken;
  readonly self: { readonly name: string; readonly peerId: string; readonly addresses: readonly string[] };
  /** The timing with which this daemon runs. */
  readonly timing: MemberTiming;
  readonly adapters: NodeAdapters;
  readonly logger: DaemonLogger;
  readonly signal: AbortSignal;
  /** @default the default of `joinCluster` */
  readonly timeoutMs?: number;
}

/** Joins the cluster named in a token, using the token's identity. @throws HoldfastError */
export async function joinByToken(attempt: JoinAttempt): Promise<JoinGrant> {
  const { token, self, timing, adapters, logger, signal, timeoutMs } = attempt;
  refuseOtherTiming(timing, token.timing);
  const identity = adapters.identityFromText(token.ticketKey);
  const transport = await adapters.createTransport({ identity, listen: [], logger });
  try {
    await transport.start({
      onMessage: () => undefined,
      onGossip: () => undefined,
      onLinkChange: () => undefined,
      onRequest: () => Promise.reject(new Error('a joining host does not accept requests')),
    });
    const limit = timeoutMs === undefined ? {} : { timeoutMs };
    return await joinCluster({
      token,
      request: { ...self, featureLevel: FEATURE_LEVEL },
      transport,
      signal,
      ...limit,
    });
  } finally {
    await transport.stop();
  }
}

/** Refuses other timing, because leases need the same on all nodes (rule 5). @throws HoldfastError USAGE */
function refuseOtherTiming(own: MemberTiming, cluster: MemberTiming | undefined): void {
  if (cluster === undefined || isSameTiming(own, cluster)) return;
  const problem =
    `this daemon runs with ${formatTiming(own)}, but all nodes must have the timing of the cluster: ` +
    `set ${formatTiming(cluster)} in its settings file, restart it, and join again`;
  throw new HoldfastError('USAGE', { problem });
}
