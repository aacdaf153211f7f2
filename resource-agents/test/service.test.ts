// @module-tag system

import { spawnSync } from 'node:child_process';
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { checkHttp, checkTcp, parseEndpoint } from '@holdfast/executor/host';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { BuiltAgents, isMissing, isRoot, sh } from './built-agents.ts';

const agents = new BuiltAgents({ HOLDFAST_DEV_NODE: 'x/n1' });
const PORT = 20_000 + (process.pid % 10_000);
const SERVER = join(agents.directory, 'server.mjs');
const http = {
  command: `exec ${process.execPath} ${SERVER}`,
  environment: `PORT=${PORT} DELAY=300`,
  ready_http: `http://127.0.0.1:${PORT}/health`,
};

beforeAll(async () => {
  await agents.start();
  writeFileSync(
    SERVER,
    `import { createServer } from 'node:http';
let healthy = true;
console.log(JSON.stringify(Object.keys(process.env)));
const server = createServer((request, response) => {
  if (request.url === '/break') healthy = false;
  response.writeHead(healthy ? 200 : 503).end(process.env.HOLDFAST_NODE + ' ' + process.env.HOLDFAST_RESOURCE);
});
setTimeout(() => server.listen(Number(process.env.PORT), '127.0.0.1'), Number(process.env.DELAY));`,
  );
});
afterAll(() => agents.stop());

const get = async (path: string) => (await fetch(`http://127.0.0.1:${PORT}${path}`)).text();

describe('a service', () => {
  test('is ready when its start returns, and can be stopped', async () => {
    const parameters = { ...http, CRM_meta_on_node: 'n1' };
    await agents.checkLifecycle('service', parameters, async () => {
      expect(await get('/')).toBe('n1 test');
    });
    await expect(get('/')).rejects.toThrow();
    const names = JSON.parse(
      readFileSync(join(agents.directory, 'run/service-test.log'), 'utf8').split('\n')[0]!,
    ) as string[];
    expect(names).toContain('HOLDFAST_DEV_NODE');
    expect(names.filter((name) => /^(OCF|HA|PCMK)_/.test(name))).toEqual([]);
  });

  test('that fails its readiness check fails its monitor, even though its process is alive', async () => {
    await agents.expectCode('service', 'start', http, 0);
    await get('/break');
    const result = await agents.expectCode('service', 'monitor', http, 1);
    expect(result.exitReason).toContain('returned status 503');
    await agents.expectCode('service', 'stop', http, 0);
  });

  test('whose process was killed is reported as stopped, with the path of its log', async () => {
    const parameters = { command: 'exec sleep 60' };
    await agents.expectCode('service', 'start', parameters, 0);
    const pid = Number(readFileSync(join(agents.directory, 'run/service-test.pid'), 'utf8').split('\n')[0]);
    process.kill(pid, 'SIGKILL');
    await expect.poll(async () => (await agents.run('service', 'monitor', parameters)).rcCode).toBe(7);
    const log = join(agents.directory, 'run/service-test.log');
    const result = await agents.expectCode('service', 'monitor', parameters, 7);
    expect(result.exitReason).toBe(`the command has exited; see ${log}`);
    await agents.expectCode('service', 'stop', parameters, 0);
  });

  test('whose main process exited but left children fails its monitor, and a stop kills them', async () => {
    const end = join(agents.directory, 'end');
    const parameters = { command: `setsid sleep 60 & until [ -e ${end} ]; do sleep 0.05; done` };
    await agents.expectCode('service', 'start', parameters, 0);
    writeFileSync(end, '');
    await expect
      .poll(async () => (await agents.run('service', 'monitor', parameters)).exitReason)
      .toContain('child processes are still running');
    await agents.expectCode('service', 'stop', parameters, 0);
    await agents.expectCode('service', 'monitor', parameters, 7);
  });

  test('that never becomes ready fails to start with the cause, although the last check had no time', async () => {
    const parameters = { command: 'exec sleep 60', ready_command: 'sleep 0.5; echo not yet >&2; exit 3' };
    const { exitReason } = await agents.run('service', 'start', parameters, { timeoutMs: 8000 });
    expect(exitReason).toContain('exited with code 3: not yet');
    await agents.expectCode('service', 'stop', parameters, 0);
  });

  test('that ignores the stop signal is killed after stop_timeout', async () => {
    const ignoring = join(agents.directory, 'ignoring');
    const parameters = {
      command: `trap '' TERM; touch ${ignoring}; while :; do sleep 0.1; done`,
      ready_command: `test -e ${ignoring}`,
      stop_timeout: '500ms',
    };
    await agents.expectCode('service', 'start', parameters, 0);
    const result = await agents.expectCode('service', 'stop', parameters, 0);
    expect(result.execTimeMs).toBeGreaterThan(450);
    expect(result.exitReason).toMatch(/was killed, because it had not exited after 0.5 s/);
    // Without `stop_timeout`, the stop would wait for most of its own timeout.
    expect(result.execTimeMs).toBeLessThan(10_000);
    await agents.expectCode('service', 'monitor', parameters, 7);
  });

  test('that exits immediately or cannot be run fails to start', async () => {
    const result = await agents.expectCode(
      'service',
      'start',
      { command: 'exit 3', ready_tcp: '127.0.0.1:1' },
      1,
    );
    expect(result.exitReason).toContain('exited during startup');
    for (const line of ['fatal: port in use', 'error: unknown directive']) {
      const failing = { command: `echo starting; echo "${line}" >&2; exit 1`, ready_tcp: '127.0.0.1:1' };
      const { exitReason } = await agents.expectCode('service', 'start', failing, 1);
      expect(exitReason).toBe(`${line}; the command exited during startup`);
    }
    await agents.expectCode('service', 'start', { command: 'true', directory: '/no/such/folder' }, 2);
  });

  test('that never becomes ready times out on start, and can then be stopped', async () => {
    const parameters = { command: 'exec sleep 61', ready_command: 'false' };
    // Only the agent gets the short timeout, so that the executor does not kill an agent that is slow to load.
    agents.wrap('hasty', 'service', 'env OCF_RESKEY_CRM_meta_timeout=3000');
    const result = await agents.expectCode('hasty:service', 'start', parameters, 1);
    expect(result.exitReason).toContain('timed out waiting for the service to become ready');
    await agents.expectCode('service', 'stop', parameters, 0);
    await agents.expectCode('service', 'monitor', parameters, 7);
  });

  test('has a readiness command that does not find itself with pgrep -f', async () => {
    const parameters = { command: 'exec sleep 62', ready_command: `! pgrep -f absent-${process.pid}` };
    await agents.expectCode('service', 'start', parameters, 0);
    await agents.expectCode('service', 'stop', parameters, 0);
  });

  test.skipIf(isMissing({ root: isRoot }, 'another user'))(
    'is checked as its own user, unless the check names another',
    async () => {
      const check = (user: string) => ({
        command: 'exec sleep 63',
        user: 'nobody',
        ready_command: `test "$(id -un)" = ${user}`,
      });
      await agents.expectCode('service', 'start', check('nobody'), 0);
      const { exitReason } = await agents.expectCode('service', 'monitor', check('root'), 1);
      expect(exitReason).toContain('as nobody (see ready_user)');
      await agents.expectCode('service', 'monitor', { ...check('root'), ready_user: 'root' }, 0);
      await agents.expectCode('service', 'stop', check('nobody'), 0);
    },
  );

  test.skipIf(isMissing({ root: isRoot }, 'another user'))(
    'does not start if another user can replace the program of its check',
    async () => {
      const [script, mark] = [join(agents.directory, 'check'), join(agents.directory, 'ran')];
      sh(`printf '#!/bin/sh\\ntouch ${mark}\\n' > ${script}; chmod 755 ${script}; chown nobody ${script}`);
      const parameters = { command: `${script} && exec sleep 64`, ready_command: script };
      const { exitReason } = await agents.expectCode('service', 'start', parameters, 1);
      expect(exitReason).toContain('set ready_user');
      expect(sh(`ls ${agents.directory}`)).not.toContain('ran');
    },
  );

  test('rejects invalid parameters', async () => {
    const base = { command: 'true' };
    await agents.expectCode('service', 'validate-all', { ...base, ready_tcp: 'nowhere' }, 6);
    await agents.expectCode('service', 'validate-all', { ...base, ready_http: 'ftp://x/' }, 6);
    await agents.expectCode('service', 'validate-all', { ...base, environment: 'A=1 B' }, 6);
    await agents.expectCode('service', 'validate-all', { ...base, stop_signal: 'STOP' }, 6);
    await agents.expectCode('service', 'start', { ...base, user: 'no-such-user' }, 2);
  });

  test.skipIf(isMissing({ root: isRoot }, 'a user with groups'))(
    'gets all supplementary groups of its user',
    async () => {
      const name = `hf${process.pid}`;
      sh(`useradd -M -G adm,tty ${name}`);
      try {
        const parameters = { command: 'exec sleep 60', user: name };
        await agents.expectCode('service', 'start', parameters, 0);
        const pid = readFileSync(join(agents.directory, 'run/service-test.pid'), 'utf8').split('\n')[0];
        await expect.poll(() => sh(`cat /proc/${pid}/comm`).trim()).toBe('sleep');
        const groups = sh(`grep Groups: /proc/${pid}/status`).trim().split(/\s+/).slice(1);
        expect(groups.sort()).toEqual(sh(`id -G ${name}`).trim().split(' ').sort());
        await agents.expectCode('service', 'stop', parameters, 0);
      } finally {
        sh(`userdel ${name}`);
      }
    },
  );

  test.skipIf(isMissing({ root: isRoot }, 'another user'))(
    'runs as another user, and also works when the agent is not root',
    async () => {
      const parameters = { command: 'exec sleep 60', user: 'nobody' };
      await agents.expectCode('service', 'start', parameters, 0);
      const pid = readFileSync(join(agents.directory, 'run/service-test.pid'), 'utf8').split('\n')[0];
      await expect.poll(() => sh(`stat -c %U /proc/${pid}`).trim()).toBe('nobody');
      await agents.expectCode('service', 'stop', parameters, 0);

      sh(`install -d -o nobody ${agents.directory}/nobody`);
      const launcher = join(agents.directory, 'dist/ocf/holdfast/service');
      const rootless = (action: string) =>
        spawnSync('setpriv', ['--reuid=nobody', '--regid=nogroup', '--clear-groups', launcher, action], {
          env: {
            PATH: process.env.PATH,
            HOLDFAST_NODE_BINARY: process.execPath,
            HA_RSCTMP: `${agents.directory}/nobody`,
            OCF_RESOURCE_INSTANCE: 'r',
            OCF_RESKEY_command: 'exec sleep 60',
          },
          encoding: 'utf8',
        });
      expect(rootless('monitor').status).toBe(7);
      expect(rootless('start')).toMatchObject({ status: 0, stderr: '' });
      expect(rootless('monitor').status).toBe(0);
      expect(rootless('stop').status).toBe(0);
      expect(rootless('monitor').status).toBe(7);
    },
  );
});

describe('readiness checks', () => {
  test('parse endpoints', () => {
    expect(parseEndpoint('127.0.0.1:80')).toEqual({ host: '127.0.0.1', port: 80 });
    expect(parseEndpoint('[::1]:80')).toEqual({ host: '::1', port: 80 });
    expect(parseEndpoint(':80')).toEqual({ host: '127.0.0.1', port: 80 });
    expect(parseEndpoint('80')).toEqual({ host: '127.0.0.1', port: 80 });
    for (const bad of ['', 'host', 'host:', 'host:0', 'host:70000'])
      expect(parseEndpoint(bad)).toBeUndefined();
  });

  test('fail within the timeout if the server accepts but sends no response or an invalid one', async () => {
    let answer = '';
    const server = createServer((socket) =>
      socket
        .on('error', () => {})
        .resume()
        .write(answer),
    );
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    const port = (server.address() as { port: number }).port;
    const url = new URL(`http://127.0.0.1:${port}/`);
    expect(await checkTcp({ host: '127.0.0.1', port }, 20_000)).toBeUndefined();
    answer = 'HTTP/1.1 ';
    expect(await checkHttp(url, 200)).toContain('did not respond within 200 ms');
    answer = 'x'.repeat(1000);
    expect(await checkHttp(url, 20_000)).toContain('did not return an HTTP response');
    answer = 'HTTP/1.1 302 Found\r\n\r\n';
    expect(await checkHttp(url, 20_000)).toBeUndefined();
    await new Promise<void>((resolve) => server.close(() => resolve()));
    expect(await checkHttp(url, 20_000)).toContain('ECONNREFUSED');
    expect(existsSync(SERVER)).toBe(true);
  });
});
