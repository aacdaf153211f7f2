import type { MessageStream, StreamMuxer } from '@libp2p/interface';
import { expect, test } from 'vitest';
import { withHeldWindowUpdates } from '../src/message-costs.ts';

const [DATA, WINDOW_UPDATE, FIN] = [0, 1, 4];

function frame(type: number, length: number, flags = 0): Buffer {
  const header = Buffer.alloc(12);
  header.writeUInt8(type, 1);
  header.writeUInt16BE(flags, 2);
  header.writeUInt32BE(length, 8);
  return header;
}

/** Returns a connection as the muxer sees it, and what has been written to the real one. */
function connect(): { connection: MessageStream; written: Buffer[] } {
  const written: Buffer[] = [];
  const connection = { send: (data: Uint8Array) => written.push(Buffer.from(data)) > 0 } as MessageStream;
  const factory = { protocol: 'test', createStreamMuxer: () => ({}) as StreamMuxer };
  withHeldWindowUpdates(factory, 1000).createStreamMuxer(connection);
  return { connection, written };
}

test.each([
  ['a data frame', frame(DATA, 0)],
  ['the end of a stream', frame(WINDOW_UPDATE, 0, FIN)],
  ['an update that would withhold too much of the window', frame(WINDOW_UPDATE, 400)],
])('small window updates are sent, in order, together with %s', (_name, last) => {
  const { connection, written } = connect();
  const updates = [frame(WINDOW_UPDATE, 100), frame(WINDOW_UPDATE, 500)];
  for (const update of updates) connection.send(update);
  expect(written).toEqual([]);
  connection.send(last);
  expect(written).toEqual([Buffer.concat([...updates, last])]);
});

test('a connection that only receives holds a bounded number of updates', () => {
  const { connection, written } = connect();
  for (let count = 0; count < 130; count++) connection.send(frame(WINDOW_UPDATE, 1));
  expect(written.map(({ length }) => length / 12)).toEqual([65, 65]);
});
