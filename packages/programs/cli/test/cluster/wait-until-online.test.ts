import { ControlClient } from '@holdfast/client';
import { expect, test } from 'vitest';
import { waitUntilOnline } from '../../src/cluster/wait-until-online.ts';
import { FakeControlServer } from '../fake-control-server.ts';

test('waits for a joined node to come online and reports why it does not', async () => {
  const server = new FakeControlServer();
  await server.listen();
  const client = new ControlClient({ socketPath: server.socket, origin: 'test' });
  try {
    expect(await waitUntilOnline(client, 'n2')).toBeUndefined();
    expect(await waitUntilOnline(client, 'n3', 300)).toContain('n3');
  } finally {
    await server.close();
  }
  await expect(waitUntilOnline(client, 'n2')).rejects.toMatchObject({ code: 'NOT_CONNECTED' });
});
