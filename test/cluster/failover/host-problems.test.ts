// @module-tag system

import { spawn } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { CAN_RUN_AS_UNIT, UnitDaemon } from '../../harness/loopback/unit-daemon.ts';
import { run } from '../../harness/run-command.ts';
import { until } from '../../harness/timing.ts';

describe.runIf(CAN_RUN_AS_UNIT)('a daemon on a host with a problem', () => {
  let daemon: UnitDaemon;
  let directory: string;
  beforeEach(() => {
    directory = mkdtempSync(join(tmpdir(), 'holdfast-troubles-'));
  });
  afterEach(async () => {
    await daemon.destroy();
    rmSync(directory, { recursive: true, force: true });
  });
  const log = (): string => (existsSync(daemon.logFile) ? readFileSync(daemon.logFile, 'utf8') : '');

  test('keeps running with a full log disk, reports it, and resumes logging when there is space', async () => {
    const logFile = join(directory, 'holdfastd.log');
    symlinkSync('/dev/full', logFile);
    daemon = new UnitDaemon({ settings: { logFile } });
    await daemon.initCluster();
    expect(daemon.holdfast(['status', '--all']).stdout).toMatch(
      /n1 is running but cannot write its log: ENOSPC/,
    );
    // Remove the file and send SIGHUP, as an administrator or logrotate would.
    rmSync(logFile);
    daemon.process.kill('SIGHUP');
    await until('the log', 10_000, () => readFileSync(logFile, 'utf8').includes('"event":"log-gap"'));
    expect(daemon.holdfast(['status', '--all']).stdout).not.toMatch(/cannot write its log/);
    rmSync(logFile);
    symlinkSync('/dev/full', logFile);
    daemon.process.kill('SIGHUP');
    // The daemon notices the full disk when it writes the next log line.
    expect(daemon.holdfast(['configure', 'property', 'cluster-delay=50s'])).toMatchObject({ code: 0 });
    await until('the next trouble', 10_000, () => /ENOSPC/.test(daemon.holdfast(['status', '--all']).stdout));
    expect(await daemon.signal('SIGTERM')).toBe(0);
  });

  test('exits with an error that names the setting if the state directory is not writable', async () => {
    daemon = new UnitDaemon({ settings: { stateDir: '/sys/holdfast' } });
    await until('its end', 20_000, () => daemon.process.exitCode !== null);
    expect(daemon.process.exitCode).toBe(69);
    expect(log()).toMatch(/cannot use the setting \\"stateDir\\" \(\/sys\/holdfast\) on this host/);
  });

  test('waits for its link address at startup, and reports that to the log, clients and systemd', async () => {
    const listen = '10.77.9.1:7420';
    const give = 'ip address add 10.77.9.1/32 dev lo';
    const within = (also: string) => [
      'unshare',
      '--net',
      'sh',
      '-c',
      `ip link set lo up; ${also}; exec "$@"`,
      'machine',
    ];
    daemon = new UnitDaemon({ listen, within: within(give) });
    await daemon.initCluster();
    await daemon.signal('SIGKILL');
    const socket = join(directory, 'notify');
    const listener = spawn('python3', ['-c', NOTIFY_LISTENER, socket], {
      stdio: ['ignore', 'pipe', 'inherit'],
    });
    let notifications = '';
    listener.stdout.on('data', (text) => {
      notifications += text;
    });
    try {
      await until('a service manager', 10_000, () => existsSync(socket));
      daemon = new UnitDaemon({
        listen,
        within: within('true'),
        folder: daemon.folder,
        environment: { NOTIFY_SOCKET: socket },
      });
      await until('the wait', 20_000, () => log().includes('"event":"address-awaited"'));
      const result = daemon.holdfast(['status']);
      expect(result.code).toBe(69);
      expect(result.stderr).toMatch(
        /node of cluster unit is still starting: waiting up to 120 s for the listen address: .*10\.77\.9\.1/,
      );
      expect(daemon.holdfast(['cluster', 'init']).stderr).toMatch(/already belongs to cluster unit/);
      await until('its word', 10_000, () =>
        /STATUS=waiting up to 120 s for the listen address/.test(notifications),
      );
      await run('nsenter', ['--net', '-t', String(daemon.process.pid), ...give.split(' ')]);
      await until('the member', 20_000, () => /online|leader/.test(daemon.holdfast(['status']).stdout));
      await until('its next word', 10_000, () =>
        /STATUS=running as a node of cluster unit/.test(notifications),
      );
    } finally {
      listener.kill('SIGKILL');
    }
  });
});

/** A Python program that prints the `sd_notify` messages of a service. */
const NOTIFY_LISTENER = `
import socket, sys
heard = socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM)
heard.bind(sys.argv[1])
while True: print(heard.recv(4096).decode(), flush=True)`;
