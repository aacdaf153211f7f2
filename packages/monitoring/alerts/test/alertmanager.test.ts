import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Incident } from '@holdfast/protocol';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { postWebhook } from '../src/program/webhook.ts';
import { incidentMessage, OPEN } from './incident-fixtures.ts';

const PROGRAM = '/usr/bin/prometheus-alertmanager';

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}

describe.skipIf(!existsSync(PROGRAM))(`a real Alertmanager (needs ${PROGRAM})`, () => {
  let directory: string;
  let child: ChildProcess;
  let exited: Promise<unknown>;
  let recipient: string;

  async function activeAlerts(): Promise<unknown> {
    const response = await fetch(`${recipient}/api/v2/alerts`, { signal: AbortSignal.timeout(5000) });
    if (!response.ok) throw new Error(`Alertmanager responded with ${response.status}`);
    return response.json();
  }

  beforeAll(async () => {
    directory = mkdtempSync(join(tmpdir(), 'holdfast-alertmanager-'));
    const configuration = join(directory, 'alertmanager.yml');
    writeFileSync(configuration, 'route: { receiver: nobody }\nreceivers: [{ name: nobody }]\n');
    const address = `127.0.0.1:${await freePort()}`;
    recipient = `http://${address}`;
    const args = [
      `--config.file=${configuration}`,
      `--storage.path=${directory}`,
      `--web.listen-address=${address}`,
      '--cluster.listen-address=',
      '--log.level=error',
    ];
    child = spawn(PROGRAM, args, { stdio: ['ignore', 'ignore', 'inherit'] });
    exited = once(child, 'exit');
    await vi.waitFor(activeAlerts, { timeout: 15_000, interval: 50 });
  });

  afterAll(async () => {
    child.kill('SIGKILL');
    await exited;
    rmSync(directory, { recursive: true, force: true });
  });

  test.each([
    ['agrees with its clock', 'i000001', 0],
    ['is an hour ahead', 'i000002', 3_600_000],
  ])('has one alert until it is resolved, if the time of the nodes %s', async (_, id, aheadMs) => {
    const send = (incident: Incident, member: string) =>
      postWebhook(incidentMessage(incident, { by: 'alertmanager', recipient, member }));
    const open = { ...OPEN, id, sinceMs: Date.now() + aheadMs - 60_000 };
    const spread = { ...open, nodes: ['n1', 'n2'] };
    await send(open, 'n1');
    await send(spread, 'n2');
    expect(await activeAlerts()).toMatchObject([
      {
        labels: { alertname: 'HoldfastResourceDown', incident: id },
        annotations: { nodes: 'n1, n2', member: 'n2' },
      },
    ]);
    await send({ ...spread, resolvedMs: Date.now() + aheadMs }, 'n3');
    expect(await activeAlerts()).toEqual([]);
  });
});
