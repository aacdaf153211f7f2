import { createHash } from 'node:crypto';
import {
  invalidToken,
  type JoinToken,
  readTokenBody,
  splitJoinToken,
  TOKEN_PREFIX,
} from '@holdfast/protocol';

/** Encodes `hf1.BODY.CHECKSUM`. The checksum, 10 characters of SHA-256, detects a truncated paste. */
export function encodeJoinToken(token: JoinToken): string {
  const body = Buffer.from(JSON.stringify(token)).toString('base64url');
  return `${TOKEN_PREFIX}.${body}.${checksumOf(body)}`;
}

/** Decodes a token, ignoring expiry as a new host's clock may be wrong. @throws HoldfastError TOKEN_INVALID */
export function decodeJoinToken(text: string): JoinToken {
  const { body, checksum } = splitJoinToken(text);
  if (checksum !== checksumOf(body)) throw invalidToken('its checksum does not match');
  return readTokenBody(body);
}

function checksumOf(body: string): string {
  return createHash('sha256').update(body).digest('base64url').slice(0, 10);
}
