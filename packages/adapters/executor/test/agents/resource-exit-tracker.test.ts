// @module-tag system

import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { TestExecutor } from './test-executor.ts';

const directory = mkdtempSync(join(tmpdir(), 'process-watch-'));
const pidFile = join(directory, 'run', 'sleeper-web.pid');
let host: TestExecutor;

/** Writes an agent that runs `sleep` and declares its pid file by a processing instruction or a parameter. */
function agent(name: string, note: string, parameter = ''): void {
  const path = join(directory, 'ocf', 'test', name);
  const file = '${OCF_RESKEY_pidfile:-$HA_RSCTMP/sleeper-$OCF_RESOURCE_INSTANCE.pid}';
  const text = `#!/bin/sh
file="${file}"
case "$1" in
  meta-data) cat <<'END'
<resource-agent name="${name}"><parameters>${parameter}</parameters><actions/>${note}</resource-agent>
END
  ;;
  start) sleep 100 >/dev/null 2>&1 & echo $! > "$file" ;;
  stop) kill -9 $(cat "$file") ;;
  monitor) echo >> "$file.monitors"; while [ -e "$file.hold" ]; do sleep 0.05; done ;;
  notify) exit 1 ;;
esac
`;
  writeFileSync(path, text);
  chmodSync(path, 0o755);
}

function kill(): void {
  process.kill(Number(readFileSync(pidFile, 'utf8')), 'SIGKILL');
}

/** Blocks monitors until the returned function is called. */
function holdMonitors(): () => void {
  writeFileSync(`${pidFile}.hold`, '');
  return () => rmSync(`${pidFile}.hold`);
}

beforeEach(async () => {
  mkdirSync(join(directory, 'ocf', 'test'), { recursive: true });
  host = new TestExecutor({
    ocfDirectories: [join(directory, 'ocf')],
    runFolder: join(directory, 'run'),
    systemctl: null,
  });
  await host.start({ asks: true });
});

afterEach(async () => {
  await host.stop();
  rmSync(directory, { recursive: true, force: true });
});

const NOTE = '<?holdfast pid-file="${HA_RSCTMP}/sleeper-${OCF_RESOURCE_INSTANCE}.pid"?>';
const RESIDENT_NOTE = NOTE.replace('?>', ' resident="1"?>');
const web = { resource: 'web' };

describe('the process of a service', () => {
  test('with a declared pid file is watched from its start, and its exit is reported without a monitor', async () => {
    agent('noted', NOTE);
    await host.run('ocf:test:noted', 'start', web);
    await sleep(200);
    expect(host.exitedProcesses).toEqual([]);
    kill();
    await expect.poll(() => host.exitedProcesses, { interval: 5 }).toHaveLength(1);
    expect(host.exitedProcesses[0]?.resource).toBe('web');
    expect(existsSync(`${pidFile}.monitors`)).toBe(false);
    // The pid file still names the dead process, which must not be reported again.
    await host.run('ocf:test:noted', 'monitor', { ...web, intervalMs: 10_000 });
    await sleep(200);
    expect(host.exitedProcesses).toHaveLength(1);
  });

  test('is found through a conventional pid file parameter', async () => {
    agent('usual', '', '<parameter name="pidfile"><content type="string"/></parameter>');
    const attributes = { pidfile: pidFile };
    await host.run('ocf:test:usual', 'start', { ...web, attributes });
    await sleep(200);
    kill();
    await expect.poll(() => host.exitedProcesses).toHaveLength(1);
  });

  test('is not reported when it exits because of a stop', async () => {
    agent('noted', NOTE);
    await host.run('ocf:test:noted', 'start', web);
    await sleep(200);
    await host.run('ocf:test:noted', 'stop', web);
    await sleep(200);
    expect(host.exitedProcesses).toEqual([]);
  });

  test('that exits during a monitor is reported after the monitor finishes', async () => {
    agent('noted', NOTE);
    await host.run('ocf:test:noted', 'start', web);
    await sleep(200);
    const release = holdMonitors();
    const monitor = host.run('ocf:test:noted', 'monitor', web);
    await expect.poll(() => existsSync(`${pidFile}.monitors`)).toBe(true);
    kill();
    await sleep(100);
    expect(host.exitedProcesses).toEqual([]);
    release();
    await monitor;
    await expect.poll(() => host.exitedProcesses).toHaveLength(1);
  });

  test('is still watched after the spawner has died', async () => {
    agent('noted', NOTE);
    await host.run('ocf:test:noted', 'start', web);
    await sleep(200);
    process.kill(host.spawner, 'SIGKILL');
    // Run an operation, so that the new spawner is up before it has to watch anything.
    await host.run('ocf:test:noted', 'meta-data');
    await sleep(200);
    kill();
    await expect.poll(() => host.exitedProcesses).toHaveLength(1);
  });

  test.each(['monitor', 'notify'])(
    'is still watched after a %s that returned no result',
    async (operation) => {
      agent('noted', NOTE);
      await host.run('ocf:test:noted', 'start', web);
      await sleep(200);
      holdMonitors();
      const run = host.submit('ocf:test:noted', operation, web);
      await sleep(100);
      host.executor.agentRunner.cancel(run.runId);
      await run.result;
      await sleep(200);
      kill();
      await expect.poll(() => host.exitedProcesses).toHaveLength(1);
    },
  );

  test('that exits while a monitor is being cancelled is reported afterwards', async () => {
    agent('noted', NOTE);
    await host.run('ocf:test:noted', 'start', web);
    await sleep(200);
    holdMonitors();
    const run = host.submit('ocf:test:noted', 'monitor', web);
    await sleep(100);
    kill();
    host.executor.agentRunner.cancel(run.runId);
    await run.result;
    await expect.poll(() => host.exitedProcesses).toHaveLength(1);
  });
});

describe('the monitor that follows a process exit', () => {
  const monitor = { ...web, intervalMs: 10_000 };
  const monitors = () => readFileSync(`${pidFile}.monitors`, 'utf8').length;

  async function startAndKill(note: string): Promise<void> {
    agent('noted', note);
    await host.run('ocf:test:noted', 'start', web);
    expect((await host.run('ocf:test:noted', 'monitor', monitor)).rcCode).toBe(0);
    await sleep(200);
    kill();
    await expect.poll(() => host.exitedProcesses, { interval: 5 }).toHaveLength(1);
  }

  test('does not run a resident agent, whose monitors are read-only and whose process is the service', async () => {
    await startAndKill(RESIDENT_NOTE);
    const { rcCode, exitReason } = await host.run('ocf:test:noted', 'monitor', monitor);
    expect({ rcCode, exitReason }).toEqual({
      rcCode: 7,
      exitReason: expect.stringMatching(/^process \d+ exited$/),
    });
    expect(monitors()).toBe(1);
    // The next monitor runs the agent, because the service may have been started manually.
    await host.run('ocf:test:noted', 'monitor', monitor);
    expect(monitors()).toBe(2);
  });

  test('runs the agent if that is not resident', async () => {
    await startAndKill(NOTE);
    const { exitReason } = await host.run('ocf:test:noted', 'monitor', monitor);
    expect(exitReason).toBeUndefined();
    expect(monitors()).toBe(2);
  });
});
