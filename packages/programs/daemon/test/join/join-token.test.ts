import type { JoinToken } from '@holdfast/protocol';
import { describe, expect, test } from 'vitest';
import { decodeJoinToken, encodeJoinToken } from '../../src/join/join-token.ts';

const TOKEN: JoinToken = {
  clusterUuid: '6b1e',
  clusterName: 'first',
  members: [{ name: 'n1', peerId: '12D3KooW', addresses: ['10.0.0.1:7420'] }],
  ticketKey: Buffer.alloc(68, 7).toString('base64url'),
  expiresAtMs: 2000,
};

describe('join token', () => {
  test('is a single word that decodes to the encoded value', () => {
    const text = encodeJoinToken(TOKEN);
    expect(text).toMatch(/^hf1\.[\w-]+\.[\w-]{10}$/);
    expect(decodeJoinToken(`  ${text}\n`)).toEqual(TOKEN);
  });

  test('is refused if it is truncated or altered at any position', () => {
    const text = encodeJoinToken(TOKEN);
    for (let at = 0; at < text.length; at += 1) {
      const flipped = text.slice(0, at) + (text[at] === 'A' ? 'B' : 'A') + text.slice(at + 1);
      expect(() => decodeJoinToken(text.slice(0, at))).toThrow(/cannot use the join token/);
      expect(() => decodeJoinToken(flipped)).toThrow(/cannot use the join token/);
    }
  });

  test('is refused if its payload has the wrong shape', () => {
    const text = encodeJoinToken({ ...TOKEN, members: [] });
    expect(() => decodeJoinToken(text)).toThrow(/its content is malformed/);
  });
});
