import { HoldfastError } from '@holdfast/model';
import type { NodeContact } from './join-protocol.ts';
import type { MemberTiming } from './member-timing.ts';

/** The decoded content of a join token. */
export interface JoinToken {
  readonly clusterUuid: string;
  readonly clusterName: string;
  readonly members: readonly NodeContact[];
  /** The invitation's private key, in the transport's encoding. Anyone who has it can join. */
  readonly ticketKey: string;
  /** Epoch milliseconds. */
  readonly expiresAtMs: number;
  /** The cluster's failure detector timing. */
  readonly timing?: MemberTiming;
}

/** The prefix of a join token, which identifies its format. */
export const TOKEN_PREFIX = 'hf1';
/** Maximum token length. A token for 9 nodes with 2 links each has about 2,500 characters. */
const LENGTH_LIMIT = 20_000;

/** The encoded parts of a join token: the base64url JSON body and its checksum. */
export interface TokenParts {
  readonly body: string;
  readonly checksum: string;
}

/** Splits a token of the form `hf1.BODY.CHECKSUM`. @throws HoldfastError TOKEN_INVALID */
export function splitJoinToken(text: string): TokenParts {
  const trimmed = text.trim();
  if (trimmed.length > LENGTH_LIMIT) throw invalidToken('it is too long');
  const [prefix, body, checksum = '', ...rest] = trimmed.split('.');
  if (prefix !== TOKEN_PREFIX || body === undefined)
    throw invalidToken(`it does not begin with "${TOKEN_PREFIX}."`);
  return { body, checksum: [checksum, ...rest].join('.') };
}

/** Decodes a token body without checking its checksum or expiry. @throws HoldfastError TOKEN_INVALID */
export function readTokenBody(body: string): JoinToken {
  let value: unknown;
  try {
    const binary = atob(body.replaceAll('-', '+').replaceAll('_', '/'));
    const bytes = Uint8Array.from(binary, (character) => character.charCodeAt(0));
    value = JSON.parse(new TextDecoder().decode(bytes));
  } catch {
    throw invalidToken('its content is not JSON');
  }
  if (!isJoinToken(value)) throw invalidToken('its content is malformed');
  return value;
}

/** Creates the error for an unusable join token. */
export function invalidToken(problem: string): HoldfastError {
  return new HoldfastError('TOKEN_INVALID', { problem });
}

function isJoinToken(value: unknown): value is JoinToken {
  if (typeof value !== 'object' || value === null) return false;
  const token = value as Partial<JoinToken>;
  return (
    typeof token.clusterUuid === 'string' &&
    typeof token.clusterName === 'string' &&
    typeof token.ticketKey === 'string' &&
    typeof token.expiresAtMs === 'number' &&
    Array.isArray(token.members) &&
    token.members.length > 0 &&
    token.members.every(isContact)
  );
}

/** Returns whether a value from a peer or a token is a well-formed `NodeContact`. */
export function isContact(value: unknown): value is NodeContact {
  if (typeof value !== 'object' || value === null) return false;
  const contact = value as Partial<NodeContact>;
  return (
    typeof contact.name === 'string' &&
    typeof contact.peerId === 'string' &&
    Array.isArray(contact.addresses) &&
    contact.addresses.length > 0 &&
    contact.addresses.length <= 8 &&
    contact.addresses.every((address) => typeof address === 'string' && address.length <= 255)
  );
}
