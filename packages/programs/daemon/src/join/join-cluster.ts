import { CATALOGUE, HoldfastError } from '@holdfast/model';
import type { Transport } from '@holdfast/ports';
import {
  type ApiError,
  JOIN_PROTOCOL,
  type JoinGrant,
  type JoinRequest,
  type JoinToken,
  outlastElection,
} from '@holdfast/protocol';
import { encodeJson } from '../peers/peer-json.ts';
import { decodeJoinResponse } from './join-requests.ts';

export interface JoinClusterOptions {
  readonly token: JoinToken;
  readonly request: JoinRequest;
  /** A non-listening transport with the invitation's identity. The caller stops it. */
  readonly transport: Transport;
  /** @default 20,000, or longer if an election takes longer with the timing in the token */
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
}

/** Range of the default timeout. The maximum is below that of a control request, so that the reason is reported. */
const TIMEOUT_MS = { min: 20_000, max: 115_000 } as const;
/** Delay between two passes over the nodes. */
const ROUND_PAUSE_MS = 200;
const REQUEST_TIMEOUT_MS = 6_000;
/** Error codes that are not worth retrying. */
const PERMANENT_ERRORS: readonly string[] = [
  'TOKEN_EXPIRED',
  'TOKEN_INVALID',
  'NAME_TAKEN',
  'UNKNOWN_PEER',
  'MEMBER_TOO_OLD',
  'CONFIG_INVALID',
  'REQUEST_INVALID',
];

/**
 * Redeems the invitation by trying the token's nodes in turn until one admits this node. The request is idempotent: the
 * same PeerId gets the same response.
 * @throws HoldfastError JOIN_FAILED or TOKEN_EXPIRED if no node admits it in time, or the cluster's own error
 */
export async function joinCluster(options: JoinClusterOptions): Promise<JoinGrant> {
  const { token, transport, request } = options;
  const defaultMs = Math.min(outlastElection(TIMEOUT_MS.min, token.timing), TIMEOUT_MS.max);
  const timeout = AbortSignal.timeout(options.timeoutMs ?? defaultMs);
  const signal = options.signal ? AbortSignal.any([timeout, options.signal]) : timeout;
  transport.setPeers(token.members.map((member) => ({ ...member, role: 'member' as const })));
  let problem = 'no node responded';
  while (!signal.aborted) {
    for (const member of token.members) {
      if (signal.aborted) break;
      try {
        const bytes = await transport.request({
          to: member.name,
          protocol: JOIN_PROTOCOL,
          bytes: encodeJson(request),
          timeoutMs: REQUEST_TIMEOUT_MS,
          signal,
        });
        const answer = decodeJoinResponse(bytes);
        if (answer.ok) return answer.value as JoinGrant;
        if (PERMANENT_ERRORS.includes(answer.error.code)) throw refusal(answer.error);
        problem = `${member.name}: ${answer.error.message}`;
      } catch (error) {
        if (error instanceof HoldfastError && PERMANENT_ERRORS.includes(error.code)) throw error;
        if (!signal.aborted)
          problem = `${member.name}: ${error instanceof Error ? error.message : String(error)}`;
      }
    }
    await pause(ROUND_PAUSE_MS, signal);
  }
  // Check expiry locally, because the cluster forgets an expired invitation and so cannot report the reason.
  if (Date.now() > token.expiresAtMs)
    throw new HoldfastError('TOKEN_EXPIRED', { expiredAt: new Date(token.expiresAtMs).toISOString() });
  const addresses = token.members.flatMap((member) => member.addresses).join(', ');
  throw new HoldfastError('JOIN_FAILED', { problem, addresses });
}

function refusal(error: ApiError): HoldfastError {
  if (Object.hasOwn(CATALOGUE, error.code)) return new HoldfastError(error.code, error.details);
  return new HoldfastError('REQUEST_INVALID', { problem: error.message });
}

function pause(durationMs: number, signal: AbortSignal): Promise<void> {
  return new Promise((resolve) => {
    const timer = setTimeout(done, durationMs);
    function done(): void {
      clearTimeout(timer);
      signal.removeEventListener('abort', done);
      resolve();
    }
    signal.addEventListener('abort', done, { once: true });
    if (signal.aborted) done();
  });
}
