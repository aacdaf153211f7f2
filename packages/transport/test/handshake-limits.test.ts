import { connect } from 'node:net';
import { afterEach, expect, test } from 'vitest';
import { startMember, stopMembers } from './test-members.ts';

afterEach(stopMembers);

test('a client that keeps proposing protocols gets a few responses and is then disconnected', async () => {
  const member = await startMember('member');
  const [host = '', port] = member.peer.addresses[0]!.split(':');
  const socket = connect({ host, port: Number(port) });
  let received = '';
  socket.on('data', (bytes) => {
    received += bytes.toString();
  });
  socket.on('error', () => undefined);
  socket.write(`\x13/multistream/1.0.0\n${'\x03/x\n'.repeat(2000)}`);
  await new Promise((resolve) => socket.once('close', resolve));
  expect(received.split('na\n').length).toBeLessThan(20);
});
