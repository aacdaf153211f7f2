// @module-tag soak

import { readFileSync } from 'node:fs';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { CAN_RUN_AS_UNIT, UnitDaemon } from '../../harness/loopback/unit-daemon.ts';
import { until } from '../../harness/timing.ts';

describe.runIf(CAN_RUN_AS_UNIT)('the audit log', () => {
  const daemon = new UnitDaemon();
  let second: UnitDaemon;

  beforeAll(() => daemon.initCluster());
  afterAll(async () => {
    await second?.destroy();
    await daemon.destroy();
  });

  const done = (args: readonly string[], user = 'root') =>
    expect({ args, ...daemon.holdfast(args, { user }) }).toMatchObject({ code: 0 });

  test('records the verified user, the node, the command and the diff, without secrets', () => {
    done(['configure', 'primitive', 'web', 'ocf:heartbeat:Dummy', 'meta', 'target-role=Stopped'], 'games');
    done(['resource', 'meta', 'web', 'set', 'target-role', 'Started'], 'man');
    done(['configure', 'property', 'cluster-name=x', 'password=s3cret', '--force']);
    done(['node', 'standby', 'n1']);
    done(['resource', 'cleanup', 'web']);
    done(['cluster', 'token']);
    const { stdout } = daemon.holdfast(['audit']);
    expect(stdout).toMatch(/games on n1: holdfast configure primitive web /);
    expect(stdout).toMatch(/man on n1: .*\n {4}resource web meta target-role: Stopped -> Started\n/);
    expect(stdout).toMatch(/root on n1: holdfast node standby n1\n(.*\n)*.*standby: on/);
    expect(stdout).toMatch(/cleanup of web on all nodes/);
    expect(stdout).toMatch(/join token created for any node: holdfast cluster token/);
    expect(stdout).not.toContain('s3cret');
  });

  test("names Pacemaker's program as the command, without its arguments", () => {
    done(['tool', 'crm_resource', '-r', 'web', '--meta', '-p', 'priority', '-v', '5']);
    done(['tool', 'crm_attribute', '-n', 'batch-limit', '-v', '7']);
    const { stdout } = daemon.holdfast(['audit']);
    expect(stdout).toMatch(/root on n1: .*crm_resource\n/);
    expect(stdout).toMatch(/root on n1: .*crm_attribute\n/);
  });

  test('ignores the identity that a client claims', () => {
    const body = JSON.stringify({
      origin: 'root@n9',
      by: { user: 'root' },
      node: 'n1',
      name: 'x',
      value: '1',
      lifetime: 'forever',
    });
    const url = 'http://x/v1/attribute';
    const answer = daemon.run(['curl', '-s', '--unix-socket', daemon.socket, '-d', body, url], {
      user: 'games',
    });
    expect(answer.stdout).toContain('"ok":true');
    expect(daemon.holdfast(['audit', '--last', '1']).stdout).toMatch(/ {2}games on n1: attribute: root@n9\n/);
  });

  test('is written to the log file once, and is replicated to a node that joins later', async () => {
    const changes = readFileSync(daemon.logFile, 'utf8').match(
      /"event":"audit".*target-role: Stopped -> Started/g,
    );
    expect(changes).toHaveLength(1);
    const token = daemon.holdfast(['cluster', 'token']).stdout.trim();
    second = new UnitDaemon({ name: 'n2' });
    await until('the second daemon', 20_000, () => second.isListening());
    expect(second.holdfast(['cluster', 'join', '-'], { input: token })).toMatchObject({ code: 0 });
    await until('the record', 20_000, () => {
      const { stdout } = second.holdfast(['audit']);
      return stdout.includes('Stopped -> Started') && stdout.includes('node n2 joined');
    });
  });
});
