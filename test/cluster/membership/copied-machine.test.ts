// @module-tag soak
// @module-tag exclusive

import { randomUUID } from 'node:crypto';
import { cpSync, existsSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { CAN_RUN_AS_UNIT, UnitDaemon, type UnitDaemonOptions } from '../../harness/loopback/unit-daemon.ts';
import { pause, until } from '../../harness/timing.ts';

describe.runIf(CAN_RUN_AS_UNIT)('two hosts with the same node identity', () => {
  const daemons = new Map<string, UnitDaemon>();
  const started: UnitDaemon[] = [];

  function start(name: string, options: Partial<UnitDaemonOptions> = {}): UnitDaemon {
    const daemon = new UnitDaemon({ name, ...options });
    started.push(daemon);
    return daemon;
  }

  async function admit(name: string): Promise<UnitDaemon> {
    const daemon = start(name);
    await until(`the daemon ${name}`, 20_000, () => daemon.isListening());
    const token = first().holdfast(['cluster', 'token']).stdout;
    expect(daemon.holdfast(['cluster', 'join', '-'], { input: token })).toMatchObject({ code: 0 });
    await until(`${name} online`, 20_000, () => stateOf(name) === 'online');
    return daemon;
  }

  const first = () => daemons.get('n1')!;
  function nodesOf(asked: UnitDaemon): readonly { name: string; state: string; incarnation: number }[] {
    return JSON.parse(asked.holdfast(['status', '--json']).stdout).nodes;
  }
  const incarnations = () => nodesOf(first()).map(({ name, incarnation }) => [name, incarnation]);
  const stateOf = (name: string, asked = first()) =>
    nodesOf(asked).find((each) => each.name === name)?.state ?? 'unknown';

  const exitCodeOf = (daemon: UnitDaemon) =>
    until('its end', 40_000, () =>
      daemon.process.exitCode === null ? undefined : `${daemon.process.exitCode}`,
    );

  async function startCluster(): Promise<void> {
    daemons.set('n1', start('n1'));
    await first().initCluster();
    for (const name of ['n2', 'n3']) daemons.set(name, await admit(name));
  }

  async function stopCluster(): Promise<void> {
    for (const daemon of started.splice(0)) await daemon.destroy();
    daemons.clear();
  }

  beforeAll(startCluster, 90_000);
  afterAll(stopCluster);

  // The keys of two nodes determine which of them dials the other, so every node is tested.
  test.each(['n1', 'n2', 'n3'])('a clone of %s exits, and the original keeps running', async (name) => {
    const original = daemons.get(name)!;
    const before = readFileSync(first().logFile, 'utf8').length;
    const folder = mkdtempSync(join(tmpdir(), 'holdfast-copy-'));
    cpSync(join(original.folder, 'state'), join(folder, 'state'), { recursive: true });
    // On another host, no process would have the PID that is in the lock file.
    const incarnationsBefore = incarnations();
    const copy = start(name, { folder, within: anotherBoot(folder) });
    expect(await exitCodeOf(copy)).toBe('65');
    expect(readFileSync(copy.logFile, 'utf8')).toMatch(/"code":"MEMBER_COPIED"/);
    await pause(3000);
    expect(original.process.exitCode).toBeNull();
    // On a busy host any node may be briefly unreachable, with or without a clone.
    for (const each of daemons.keys())
      await until(`${each} online`, 20_000, () => stateOf(each, original) === 'online');
    expect(incarnations()).toEqual(incarnationsBefore);
    const since = readFileSync(first().logFile, 'utf8').slice(before);
    expect(since).not.toMatch(/"event":"store-outdated"/);
  });

  test('a replaced node that was left running exits without flooding the logs', async () => {
    const old = daemons.get('n3')!;
    old.process.kill('SIGSTOP');
    await until('its loss', 20_000, () => /lost|offline|UNCLEAN/i.test(stateOf('n3')));
    const confirmed = first().holdfast(['node', 'confirm', 'n3', '--powered-off', '--reason', 'pulled']);
    expect(confirmed).toMatchObject({ code: 0 });
    const next = await admit('n3');
    daemons.set('n3', next);
    // The new node learns of the earlier incarnations of its name and takes the next one without exiting.
    expect(next.process.exitCode).toBeNull();
    const taken = start('n1');
    await until('the daemon', 20_000, () => taken.isListening());
    const token = first().holdfast(['cluster', 'token']).stdout;
    const { code, stderr, stdout } = taken.holdfast(['cluster', 'join'], { input: token });
    expect({ code, text: stdout + stderr }).toEqual({
      code: 65,
      text: expect.stringMatching(/n1 already exists.*a different name/s),
    });
    const before = [first(), old].map((each) => linesOf(each));
    old.process.kill('SIGCONT');
    let last = old;
    if ((await exitCodeOf(old)) === '1') {
      // The daemon first learned from the Raft log that its incarnation was fenced. systemd would restart it.
      expect(readFileSync(old.logFile, 'utf8')).toContain('this incarnation of the node was fenced');
      last = start('n3', { folder: old.folder });
    }
    expect(await exitCodeOf(last)).toBe('65');
    expect(readFileSync(last.logFile, 'utf8')).toMatch(/"code":"MEMBER_REPLACED"/);
    const after = [first(), old].map((each) => linesOf(each));
    expect(after.map((count, at) => count - before[at]!).filter((added) => added > 40)).toEqual([]);
  });

  test('a removed node logs who removed it when it restarts, and can rejoin', async () => {
    const old = daemons.get('n2')!;
    expect(first().holdfast(['cluster', 'remove', 'n2'])).toMatchObject({ code: 0 });
    expect(await exitCodeOf(old)).toBe('0');
    const again = start('n2', { folder: old.folder });
    expect(await exitCodeOf(again)).toBe('65');
    expect(readFileSync(again.logFile, 'utf8')).toMatch(/no longer node n2: root on n1 removed it at 20/);
    daemons.set('n2', await admit('n2'));
  });

  test('a copy on other hardware exits if no other node answers', async () => {
    const { folder } = first();
    await first().signal('SIGKILL');
    const original = start('n1', { folder, within: onHardware('original') });
    const record = join(folder, 'state', 'hardware-uuid');
    await until(
      'its record',
      40_000,
      () => existsSync(record) && readFileSync(record, 'utf8') === 'original\n',
    );
    for (const daemon of started) await daemon.signal('SIGKILL');
    const copy = start('n1', { folder: original.folder, within: onHardware('copy') });
    expect(await exitCodeOf(copy)).toBe('1');
    expect(readFileSync(copy.logFile, 'utf8')).toMatch(/"code":"MEMBER_MOVED"/);
  });
});

/** Returns a command prefix that runs a daemon with a different boot ID. */
function anotherBoot(directory: string): readonly string[] {
  const file = join(directory, 'boot-id');
  writeFileSync(file, `${randomUUID()}\n`);
  const script = 'mount --bind "$0" /proc/sys/kernel/random/boot_id && exec "$@"';
  return ['unshare', '--mount', 'sh', '-c', script, file];
}

/** Returns a command prefix that runs a daemon with this SMBIOS UUID. */
function onHardware(uuid: string): readonly string[] {
  const script = `mount -t tmpfs none /sys/class && mkdir -p /sys/class/dmi/id &&
    echo "$0" > /sys/class/dmi/id/product_uuid && exec "$@"`;
  return ['unshare', '--mount', 'sh', '-c', script, uuid];
}

function linesOf(daemon: UnitDaemon): number {
  return readFileSync(daemon.logFile, 'utf8').split('\n').length;
}
