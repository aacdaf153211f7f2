// @module-tag system

import { connect, type Socket } from 'node:net';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { CAN_RUN_AS_UNIT, UnitDaemon } from '../../harness/loopback/unit-daemon.ts';
import { until } from '../../harness/timing.ts';

describe.runIf(CAN_RUN_AS_UNIT)('hung control clients', () => {
  const daemon = new UnitDaemon();
  const hung: Socket[] = [];

  beforeAll(() => daemon.initCluster());
  afterAll(async () => {
    for (const socket of hung) socket.destroy();
    await daemon.destroy();
  });

  /** Opens `count` connections that send `text` and then neither read nor close. */
  async function hang(count: number, text = ''): Promise<void> {
    for (let each = 0; each < count; each++) {
      const socket = connect({ path: daemon.socket, allowHalfOpen: true });
      socket.on('error', () => undefined).pause();
      if (text !== '') socket.write(text);
      hung.push(socket);
    }
    await until('the connections', 20_000, () => hung.every(({ connecting }) => !connecting));
  }

  const CHANGE = ['configure', 'property', 'no-quorum-policy=stop'];

  test('that send nothing lock out no user, not even their own', async () => {
    await hang(300);
    expect(daemon.holdfast(['status'])).toMatchObject({ code: 0 });
    expect(daemon.holdfast(['status'], { user: 'games' })).toMatchObject({ code: 0 });
  });

  test('that stall in a large request body do not block configuration changes', async () => {
    const head = 'POST /v1/configuration HTTP/1.1\r\nhost: x\r\ncontent-length: 4194304\r\n\r\n';
    await hang(8, head + ' '.repeat(4_194_303));
    expect(daemon.holdfast(CHANGE)).toMatchObject({ code: 0 });
    expect(daemon.holdfast(CHANGE, { user: 'games' })).toMatchObject({ code: 0 });
  });

  test('are disconnected after a timeout', async () => {
    const open = () =>
      Number(daemon.run(['sh', '-c', `ss -x state established | grep -c ${daemon.socket}`]).stdout);
    await until('the end of most', 30_000, () => open() < 20);
  });

  test('are not confused with a half-closed client, which gets its response', async () => {
    const answer = await new Promise<string>((resolve) => {
      let text = '';
      const socket = connect({ path: daemon.socket, allowHalfOpen: true });
      socket.on('data', (data) => {
        text += data;
      });
      socket.on('end', () => resolve(text));
      socket.end('GET /v1/status HTTP/1.1\r\nhost: x\r\n\r\n');
    });
    expect(answer).toMatch(/^HTTP\/1.1 200 .*"answeredBy":"n1"/s);
  });
});
