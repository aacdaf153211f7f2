// @module-tag system

import { spawnSync } from 'node:child_process';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { encodeJoinToken } from '../../../packages/programs/daemon/src/join/join-token.ts';
import { readTokenBody, splitJoinToken } from '../../../packages/shared/protocol/src/join-token.ts';
import { type LoopbackCluster, startLoopbackCluster } from '../../harness/loopback/loopback-cluster.ts';
import { HOLDFAST } from '../../harness/paths.ts';

const FILES = 'primitive web ocf:pacemaker:Dummy op monitor interval=10s\nproperty fencing-enabled=false\n';

describe('a cluster that is run from files', () => {
  let cluster: LoopbackCluster;

  function holdfast(line: string, input = ''): { code: number | null; output: string } {
    const env = { ...process.env, HOLDFAST_SOCKET: cluster.record.members[0]?.socket };
    const program = HOLDFAST;
    const { status, stdout, stderr } = spawnSync(program, line.split(' '), { env, input, encoding: 'utf8' });
    return { code: status, output: stdout + stderr };
  }
  const json = (line: string) => JSON.parse(holdfast(`${line} --json`).output);

  beforeAll(async () => {
    cluster = await startLoopbackCluster({ nodes: 1 });
  });

  afterAll(() => cluster?.close());

  test('init completes a cluster that was never configured, and then changes nothing', () => {
    const init = `cluster init --name ${json('status').cluster.name}`;
    expect(json(init).changed).toBe(true);
    expect(holdfast('configure apply -', FILES).output).toContain('this removes resource-stickiness=1');
    expect(holdfast(init)).toEqual({ code: 0, output: expect.stringContaining('nothing was changed') });
    expect(holdfast('configure apply - --check', FILES).code).toBe(0);
    const { code, output } = holdfast(
      'cluster init --name x --node y --address 192.0.2.1 --detection-timeout 9s',
    );
    expect(code).toBe(108);
    expect(output).toMatch(/not x; .*not y; .*not at 192\.0\.2\.1; .*timing/);
  });

  test('join accepts an expired token of this cluster, and no token of another', () => {
    const token = readTokenBody(splitJoinToken(json('cluster token').token).body);
    expect(json(`cluster join ${encodeJoinToken({ ...token, expiresAtMs: 1 })}`).changed).toBe(false);
    expect(holdfast('cluster join', encodeJoinToken({ ...token, clusterUuid: 'other' }))).toEqual({
      code: 108,
      output: expect.stringContaining('the token is for another cluster'),
    });
  });

  test('apply shows that it starts a stopped resource, and keeps a standby', () => {
    expect(holdfast('resource stop web').code).toBe(0);
    expect(holdfast('configure apply - --check', FILES).code).toBe(2);
    expect(holdfast('configure apply -', FILES).output).toMatch(
      /^- .*target-role=Stopped.*^expected effects:.*web.*^applied/ms,
    );
    expect(holdfast('node standby').code).toBe(0);
    expect(holdfast('configure apply -', FILES)).toEqual({ code: 0, output: 'nothing to change\n' });
  });
});
