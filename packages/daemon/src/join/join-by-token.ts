import { FEATURE_LEVEL, type JoinGrant, type JoinToken } from '@holdfast/protocol';
import type { MemberAdapters } from '../lifecycle/member-adapters.ts';
import type { DaemonLogger } from '../logging/pino-logger.ts';
import { joinCluster } from './join-cluster.ts';

/** The joining node's details and its join token. */
export interface JoinAttempt {
  readonly token: JoinToken;
  readonly self: { readonly name: string; readonly peerId: string; readonly addresses: readonly string[] };
  readonly adapters: MemberAdapters;
  readonly logger: DaemonLogger;
  readonly signal: AbortSignal;
  /** @default the default of `joinCluster` */
  readonly timeoutMs?: number;
}

/** Joins the cluster named in a token, using the token's identity. @throws HoldfastError */
export async function joinByToken(attempt: JoinAttempt): Promise<JoinGrant> {
  const { token, self, adapters, logger, signal, timeoutMs } = attempt;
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
