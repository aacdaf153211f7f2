// @module-tag system

import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { TestExecutor } from './test-executor.ts';

let directory = '';
let host: TestExecutor;

beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'agents-'));
  mkdirSync(join(directory, 'ocf', 'test'), { recursive: true });
  host = new TestExecutor({
    ocfDirectories: [join(directory, 'ocf')],
    runFolder: join(directory, 'run'),
    environment: { HOLDFAST_DEV_NODE: 'n1' },
    graceMs: 200,
    systemctl: null,
  });
  await host.start();
});

afterEach(async () => {
  await host.stop();
  rmSync(directory, { recursive: true, force: true });
});

function agent(name: string, script: string, mode = 0o755): void {
  const path = join(directory, 'ocf', 'test', name);
  writeFileSync(path, `#!/bin/sh\n${script}\n`);
  chmodSync(path, mode);
}

describe('the environment of an OCF agent', () => {
  test('has a private directory for its trace, which contains its passwords', async () => {
    agent('traced', 'mkdir -p "$OCF_RESKEY_trace_dir/$OCF_RESOURCE_TYPE"');
    const traces = join(directory, 'traces');
    await host.run('ocf:test:traced', 'start', { attributes: { trace_ra: '1', trace_dir: traces } });
    expect(statSync(join(traces, 'traced')).mode & 0o077).toBe(0);
  });

  test('is complete', async () => {
    agent('env', `env > ${directory}/env; exit 0`);
    await host.run('ocf:test:env', 'monitor', {
      intervalMs: 10_000,
      attributes: {
        ip: '10.0.0.1',
        'with-dash': 'kept',
        OCF_CHECK_LEVEL: '10',
        crm_feature_set: '3.16.2',
        CRM_meta_on_node: 'n1',
        'CRM_meta_clone-max': '2',
        CRM_meta_notify_start_uname: 'n1 n2',
        trace_ra: '0',
      },
    });
    const env = Object.fromEntries(
      readFileSync(join(directory, 'env'), 'utf8')
        .trim()
        .split('\n')
        .map((line) => [line.slice(0, line.indexOf('=')), line.slice(line.indexOf('=') + 1)]),
    );
    expect(env).toMatchObject({
      OCF_ROOT: '/usr/lib/ocf',
      OCF_RA_VERSION_MAJOR: '1',
      OCF_RA_VERSION_MINOR: '1',
      OCF_RESOURCE_INSTANCE: 'test-resource',
      OCF_RESOURCE_TYPE: 'env',
      OCF_RESOURCE_PROVIDER: 'test',
      OCF_CHECK_LEVEL: '10',
      OCF_RESKEY_ip: '10.0.0.1',
      OCF_RESKEY_CRM_meta_name: 'monitor',
      OCF_RESKEY_CRM_meta_interval: '10000',
      OCF_RESKEY_CRM_meta_timeout: '20000',
      OCF_RESKEY_CRM_meta_on_node: 'n1',
      OCF_RESKEY_CRM_meta_clone_max: '2',
      OCF_RESKEY_CRM_meta_notify_start_uname: 'n1 n2',
      OCF_RESKEY_crm_feature_set: '3.20.5',
      OCF_TRACE_RA: '0',
      HA_RSCTMP: join(directory, 'run'),
      HA_LOGFACILITY: 'none',
      PCMK_service: 'holdfast-executor',
      LC_ALL: 'C',
      HOLDFAST_DEV_NODE: 'n1',
    });
    expect(env.OCF_RESKEY_OCF_CHECK_LEVEL).toBeUndefined();
    expect(env.HOLDFAST_OPERATION).toMatch(/^[0-9a-f]+-\d+$/);
    expect(env.PATH).toContain('/usr/sbin');
  });

  test('gives each operation a unique marker', async () => {
    agent('mark', `echo $HOLDFAST_OPERATION >> ${directory}/marks`);
    await host.run('ocf:test:mark', 'start');
    await host.run('ocf:test:mark', 'stop');
    const marks = readFileSync(join(directory, 'marks'), 'utf8').trim().split('\n');
    expect(new Set(marks).size).toBe(2);
  });
});

describe('a result', () => {
  test('carries the exit code, exit reason and timings', async () => {
    agent('fail', 'echo ocf-exit-reason:no such disk >&2; sleep 0.1; exit 5');
    const result = await host.run('ocf:test:fail', 'start');
    expect(result).toMatchObject({ rcCode: 5, opStatus: 0, exitReason: 'no such disk' });
    expect(result.execTimeMs).toBeGreaterThanOrEqual(100);
    expect(result.output).toBeUndefined();
  });

  test('of a timeout has status 2 and an explanatory exit reason', async () => {
    agent('hang', 'trap "" TERM; while :; do sleep 0.1; done');
    const result = await host.run('ocf:test:hang', 'stop', { timeoutMs: 1000 });
    expect(result).toMatchObject({
      rcCode: 1,
      opStatus: 2,
      exitReason: 'stop did not finish within 1000 ms; it was killed',
    });
    expect(result.unknown).toBeUndefined();
  });

  test('of an agent killed by a signal is an error', async () => {
    agent('crash', 'kill -SEGV $$');
    const result = await host.run('ocf:test:crash', 'monitor');
    expect(result).toMatchObject({ rcCode: 1, opStatus: 4, exitReason: 'the agent was killed by SIGSEGV' });
  });

  test('of a missing, non-executable or broken agent is "not installed"', async () => {
    agent('plain', 'exit 0', 0o644);
    writeFileSync(join(directory, 'ocf', 'test', 'broken'), '#!/no/such/interpreter\n', { mode: 0o755 });
    for (const name of ['missing', 'plain', 'broken', '../../../../bin/true']) {
      expect(await host.run(`ocf:test:${name}`, 'monitor'), name).toMatchObject({ rcCode: 5, opStatus: 7 });
    }
  });

  test('reports that the agent was not executed, and names a parameter that is too long', async () => {
    agent('fine', 'exit 0');
    const longest = 131_071 - 'OCF_RESKEY_text='.length;
    const run = (length: number) =>
      host.run('ocf:test:fine', 'start', { attributes: { text: 'x'.repeat(length) } });
    expect(await run(longest)).toMatchObject({ rcCode: 0, opStatus: 0 });
    const result = await run(longest + 1);
    expect(result).toMatchObject({ rcCode: 6, opStatus: 4, notExecuted: true });
    expect(result.exitReason).toContain('parameter text is too long: 131056 bytes');
    expect(await host.run('ocf:test:missing', 'start')).toMatchObject({ notExecuted: true });
  });

  test('of meta-data carries the output', async () => {
    agent('about', 'echo "<resource-agent/>"');
    expect((await host.run('ocf:test:about', 'meta-data')).output).toBe('<resource-agent/>\n');
  });

  test('of a cancelled operation has status 1, whether it was queued or running', async () => {
    agent('slow', 'sleep 20');
    const first = host.submit('ocf:test:slow', 'monitor', { intervalMs: 1000 });
    const second = host.submit('ocf:test:slow', 'monitor', { intervalMs: 1000 });
    host.executor.agentRunner.cancel(second.runId);
    expect(await second.result).toMatchObject({ opStatus: 1 });
    await new Promise((resolve) => setTimeout(resolve, 200));
    host.executor.agentRunner.cancel(first.runId);
    expect(await first.result).toMatchObject({ opStatus: 1 });
  });

  test('is delivered for every running or queued operation when the runner stops', async () => {
    agent('slow', 'sleep 20');
    const runs = Array.from({ length: 40 }, (_, index) =>
      host.submit('ocf:test:slow', 'start', { resource: `r${index}` }),
    );
    await new Promise((resolve) => setTimeout(resolve, 300));
    await host.stop();
    const results = await Promise.all(runs.map((run) => run.result));
    expect(results.every((result) => result.opStatus === 1)).toBe(true);
    host = new TestExecutor();
    await host.start();
  });
});

describe('operations of one resource', () => {
  test('run sequentially, while those of other resources run in parallel', async () => {
    const note = (word: string) => `echo "$OCF_RESOURCE_INSTANCE $1 ${word}" >> ${directory}/note`;
    const awaitOther = `until grep -q "b start begin" ${directory}/note; do sleep 0.05; done`;
    agent('note', `${note('begin')}; ${awaitOther}; sleep 0.2; ${note('end')}`);
    const results = await Promise.all([
      host.run('ocf:test:note', 'start', { resource: 'a' }),
      host.run('ocf:test:note', 'stop', { resource: 'a' }),
      host.run('ocf:test:note', 'start', { resource: 'b' }),
    ]);
    const lines = readFileSync(join(directory, 'note'), 'utf8').trim().split('\n');
    const ofA = lines.filter((line) => line.startsWith('a'));
    expect(ofA).toEqual(['a start begin', 'a start end', 'a stop begin', 'a stop end']);
    expect(lines.indexOf('b start begin')).toBeLessThan(lines.indexOf('a start end'));
    expect(results[1]!.queueTimeMs - results[0]!.queueTimeMs).toBeGreaterThanOrEqual(150);
  });
});

describe('other resource classes', () => {
  test('a systemd resource on a host without systemd is "not installed"', async () => {
    expect(await host.run('systemd:nginx', 'start')).toMatchObject({ rcCode: 5, opStatus: 7 });
    expect(await host.run('service:no-such-thing', 'monitor')).toMatchObject({ rcCode: 5 });
    expect(await host.run('upstart:nginx', 'start')).toMatchObject({ rcCode: 5 });
  });

  test('a systemd resource is controlled through systemctl and monitored by its unit state', async () => {
    const systemctl = join(directory, 'systemctl');
    writeFileSync(
      systemctl,
      `#!/bin/sh
state=${directory}/state
case "$1" in
  start) [ "$3" = web.service ] || exit 5; echo active > $state;;
  stop) [ "$4" = web.service ] || exit 5; echo inactive > $state;;
  daemon-reload) echo reload >> ${directory}/reloads; find ${directory}/units -name '*.conf' > ${directory}/loaded;;
  show) for unit; do :; done
        [ "$unit" = web.service ] && load=loaded || load=not-found
        echo "DropInPaths=$(grep -s "$unit" ${directory}/loaded)"
        echo "LoadState=$load"; echo "ActiveState=$(cat $state 2>/dev/null || echo inactive)";;
esac
`,
      { mode: 0o755 },
    );
    const unitDirectory = join(directory, 'units');
    mkdirSync(unitDirectory);
    const systemd = new TestExecutor({ systemctl, unitDirectory });
    await systemd.start();
    expect((await systemd.run('systemd:web', 'monitor')).rcCode).toBe(7);
    expect((await systemd.run('systemd:web', 'start')).rcCode).toBe(0);
    expect((await systemd.run('systemd:web', 'monitor')).rcCode).toBe(0);
    // The drop-in keeps systemd from restarting the unit, or stopping it before the cluster has moved it.
    const dropIn = readFileSync(join(unitDirectory, 'web.service.d/50-holdfast.conf'), 'utf8');
    expect(dropIn).toMatch(/^\[Unit\]\n.*\nBefore=holdfastd\.service\n\n\[Service\]\nRestart=no\n$/);
    writeFileSync(join(directory, 'state'), 'failed');
    expect((await systemd.run('systemd:web.service', 'monitor')).rcCode).toBe(7);
    writeFileSync(join(directory, 'state'), 'activating\nSubState=auto-restart');
    expect((await systemd.run('systemd:web', 'monitor')).rcCode).toBe(1);
    writeFileSync(join(directory, 'state'), 'activating\nSubState=start');
    expect((await systemd.run('systemd:web', 'monitor')).rcCode).toBe(0);
    // A unit whose file was removed while it was active still counts as running.
    expect((await systemd.run('systemd:other', 'monitor')).rcCode).toBe(0);
    writeFileSync(join(directory, 'state'), 'inactive');
    expect((await systemd.run('systemd:other', 'monitor')).rcCode).toBe(5);
    expect((await systemd.run('systemd:other', 'start')).rcCode).toBe(5);
    expect((await systemd.run('systemd:web', 'promote')).rcCode).toBe(3);
    expect((await systemd.run('systemd:other', 'stop')).rcCode).toBe(0);
    expect((await systemd.run('systemd:web', 'stop')).rcCode).toBe(0);
    const left = readdirSync(unitDirectory, { recursive: true, encoding: 'utf8' });
    const directories = ['', '/other.service', '/web.service'].map((each) => `holdfast-permits${each}`);
    expect(left.sort()).toEqual(directories);
    expect(readFileSync(join(directory, 'reloads'), 'utf8')).toBe('reload\n'.repeat(4));
    await systemd.stop();
  });

  test.skipIf(!existsSync('/etc/init.d/cron') && !existsSync('/etc/init.d/nginx'))(
    'an lsb resource maps LSB status codes to OCF codes',
    async () => {
      const name = existsSync('/etc/init.d/nginx') ? 'nginx' : 'cron';
      expect((await host.run(`lsb:${name}`, 'monitor')).rcCode).toBe(7);
      expect((await host.run(`service:${name}`, 'monitor')).rcCode).toBe(7);
      expect((await host.run(`lsb:${name}`, 'promote')).rcCode).toBe(3);
    },
  );
});

test('an operation interrupted by a spawner crash is retried, except for a start, which fails', async () => {
  agent('slow', `echo "$1" >> ${directory}/calls; while [ ! -e ${directory}/go ]; do sleep 0.05; done`);
  const calls = () =>
    existsSync(join(directory, 'calls')) ? readFileSync(join(directory, 'calls'), 'utf8') : '';
  const cutShort = async (operation: string) => {
    for (const name of ['calls', 'go']) rmSync(join(directory, name), { force: true });
    const { result } = host.submit('ocf:test:slow', operation);
    await vi.waitFor(() => expect(calls()).toBe(`${operation}\n`), 20_000);
    // Wait, because a spawner that dies within half a second is treated as having failed to start.
    await new Promise((resolve) => setTimeout(resolve, 600));
    process.kill(host.spawner, 'SIGKILL');
    return { result };
  };
  const start = await (await cutShort('start')).result;
  expect(start).toMatchObject({
    rcCode: 1,
    exitReason: 'the agent spawner process died during the operation',
  });
  expect(start.unknown).toBeUndefined();
  for (const operation of ['monitor', 'stop']) {
    const { result } = await cutShort(operation);
    await vi.waitFor(() => expect(calls()).toBe(`${operation}\n${operation}\n`), 20_000);
    writeFileSync(join(directory, 'go'), '');
    expect(await result).toMatchObject({ rcCode: 0 });
  }
});
