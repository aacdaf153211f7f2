import { ControlClient } from '@holdfast/client';
import { expect, test } from 'vitest';
import { untilItTakesPart } from '../src/cluster/take-part.ts';
import { ControlServer } from './control-server.ts';

test('waits for a joined node to come online and reports why it does not', async () => {
  const server = new ControlServer();
  await server.listen();
  const client = new ControlClient({ socketPath: server.socket, origin: 'test' });
  try {
    expect(await untilItTakesPart(client, 'n2')).toBeUndefined();
    expect(await untilItTakesPart(client, 'n3', 300)).toContain('n3');
  } finally {
    await server.close();
  }
  await expect(untilItTakesPart(client, 'n2')).rejects.toMatchObject({ code: 'NOT_CONNECTED' });
});
