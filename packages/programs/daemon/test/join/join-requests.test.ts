import type { JoinRequest } from '@holdfast/protocol';
import { expect, test } from 'vitest';
import { handleJoinRequest } from '../../src/join/join-requests.ts';
import { encodeJson } from '../../src/peers/peer-json.ts';

test('a joining node must state its feature level', async () => {
  const levels: unknown[] = [];
  const admit = async ({ featureLevel }: JoinRequest) => {
    levels.push(featureLevel);
    return { ok: true, value: null } as const;
  };
  const request = { name: 'd', peerId: 'p', addresses: ['d:1'] };
  for (const each of [request, { ...request, featureLevel: 7 }])
    await handleJoinRequest(encodeJson(each), admit);
  expect(levels).toEqual([7]);
});
