// @module-tag system

import { expect, test } from 'vitest';
import { socketAddress } from '../ocf/dlm/kernel-lockspaces.ts';
import { decodeRequest, encodeReply } from '../ocf/dlm/plock-record.ts';

/** A struct dlm_plock_info: F_GETLK for a write lock from byte 10 to the end of inode 0x1234 in lockspace 5. */
const TEST_REQUEST = Buffer.from(
  '010000000200000000000000' +
    '03010000' +
    '39300000' +
    '00000000' +
    '00000000' +
    '05000000' +
    '3412000000000000' +
    '0a00000000000000' +
    'ffffffffffffff7f' +
    '00102003ffffffff',
  'hex',
);

test('a POSIX lock request keeps all 64 bits of its fields', () => {
  const request = decodeRequest(TEST_REQUEST);
  expect(request).toEqual({
    kind: 'test',
    lockspaceId: 5,
    inode: '4660',
    owner: '18446744069467017216',
    pid: 12345,
    start: '10',
    end: '9223372036854775807',
    exclusive: true,
    wait: false,
    close: false,
  });
  expect(encodeReply(request, { status: 'done' })).toEqual(TEST_REQUEST);
});

test('a conflict is the result 1 with the holder for F_GETLK, and EAGAIN for F_SETLK', () => {
  const request = decodeRequest(TEST_REQUEST);
  const holder = { nodeId: 2, pid: 9, start: '0', end: '14', exclusive: false };
  const reply = encodeReply(request, { status: 'conflict', holder });
  expect(decodeRequest(reply)).toMatchObject({ pid: 9, start: '0', end: '14', exclusive: false });
  expect([reply.readInt32LE(20), reply.readInt32LE(24)]).toEqual([2, 1]);
  expect(encodeReply({ ...request, kind: 'lock' }, { status: 'conflict', holder }).readInt32LE(24)).toBe(-11);
});

test.each([
  ['10.77.0.1', '020000000a4d0001'],
  ['fd00::1:2', '0a00000000000000fd000000000000000000000000010002'],
  ['::ffff:10.0.0.1', '0a0000000000000000000000000000000000ffff0a000001'],
])('%s is encoded as a sockaddr_storage', (address, start) => {
  expect(socketAddress(address).toString('hex')).toBe(start.padEnd(256, '0'));
});
