import { HoldfastError } from '@holdfast/model';
import {
  type ApiResponse,
  type Author,
  errorResponse,
  TOKEN_LIMITS,
  type TokenGrant,
} from '@holdfast/protocol';
import { type LocalConfiguration, timingOf } from '../configuration/local-configuration.ts';
import type { RequestFields } from '../control/request-fields.ts';
import type { NodeAdapters } from '../lifecycle/node-adapters.ts';
import type { NodeRuntime } from '../lifecycle/node-runtime.ts';
import { encodeJoinToken } from './join-token.ts';

/** The node that issues a join token, with the adapters and settings needed to build it. */
export interface Inviter {
  readonly runtime: Pick<NodeRuntime, 'request'>;
  readonly adapters: Pick<NodeAdapters, 'generateIdentity'>;
  readonly configuration: LocalConfiguration;
}

/** Creates an invitation and returns its join token. @throws HoldfastError REQUEST_INVALID */
export async function createJoinToken(
  { runtime, adapters, configuration }: Inviter,
  fields: RequestFields,
  by: Author,
): Promise<ApiResponse> {
  const options = {
    ...fields.optionalText('name'),
    voter: fields.flag('voter', true),
    witness: fields.flag('witness', false),
    validMs: fields.count('validMs', 3_600_000, TOKEN_LIMITS.minutes * 60_000),
    machines: Math.floor(fields.count('machines', 1, TOKEN_LIMITS.machines)),
    origin: `${by.user}@${by.host}`,
    by,
  };
  const invitation = await adapters.generateIdentity();
  const answer = await runtime.request({ kind: 'token', ticketPeerId: invitation.peerId, ...options });
  if (!answer.ok) return answer;
  const grant = answer.value as TokenGrant;
  // Right after the cluster is created, even its first node is not in the node list yet.
  if (grant.members.length === 0) return errorResponse(new HoldfastError('NO_LEADER'));
  const token = encodeJoinToken({
    ...grant,
    ticketKey: invitation.toText(),
    timing: timingOf(configuration),
  });
  return { ok: true, value: { token, expiresAtMs: grant.expiresAtMs } };
}
