import { HoldfastError } from '@holdfast/model';
import {
  type ApiResponse,
  type Author,
  errorResponse,
  TOKEN_LIMITS,
  type TokenGrant,
} from '@holdfast/protocol';
import { type LocalConfiguration, timingToShare } from '../configuration/local-configuration.ts';
import type { RequestFields } from '../control/request-fields.ts';
import type { Member } from '../lifecycle/member.ts';
import type { MemberAdapters } from '../lifecycle/member-adapters.ts';
import { encodeJoinToken } from './join-token.ts';

/** The member that invites, and what its token needs beside the cluster's word. */
export interface Inviter {
  readonly member: Pick<Member, 'request'>;
  readonly adapters: Pick<MemberAdapters, 'generateIdentity'>;
  readonly configuration: LocalConfiguration;
}

/** Invites machines: makes the line of text that they join with. @throws HoldfastError REQUEST_INVALID */
export async function inviteMachines(
  { member, adapters, configuration }: Inviter,
  fields: RequestFields,
  by: Author,
): Promise<ApiResponse> {
  const wish = {
    ...fields.optionalText('name'),
    voter: fields.flag('voter', true),
    witness: fields.flag('witness', false),
    validMs: fields.count('validMs', 3_600_000, TOKEN_LIMITS.minutes * 60_000),
    machines: Math.floor(fields.count('machines', 1, TOKEN_LIMITS.machines)),
    origin: `${by.user}@${by.host}`,
    by,
  };
  const invitation = await adapters.generateIdentity();
  const answer = await member.request({ kind: 'token', ticketPeerId: invitation.peerId, ...wish });
  if (!answer.ok) return answer;
  const grant = answer.value as TokenGrant;
  // Just founded: the founder itself is not in the member list yet.
  if (grant.members.length === 0) return errorResponse(new HoldfastError('NO_LEADER'));
  const timing = timingToShare(configuration);
  const token = encodeJoinToken({
    ...grant,
    ticketKey: invitation.toText(),
    ...(timing ? { timing } : {}),
  });
  return { ok: true, value: { token, expiresAtMs: grant.expiresAtMs } };
}
