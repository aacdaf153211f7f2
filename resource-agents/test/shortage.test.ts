// @module-tag system

import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { chownSync, existsSync, mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { BuiltAgents, isMissing, isRoot } from './built-agents.ts';

/** A user of its own, because the limit of processes counts all those of a user, and does not apply to root. */
const USER = 200_000 + process.pid;
const LIMIT = 30;

describe.skipIf(isMissing({ root: isRoot }, 'a limit of processes'))('at the limit of processes', () => {
  const agents = new BuiltAgents();
  const home = join(agents.directory, 'home');

  beforeAll(async () => {
    await agents.start();
    mkdirSync(home);
    chownSync(home, USER, USER);
    mkdirSync(join(agents.directory, 'wrapped/limited'), { recursive: true });
    const launcher = join(agents.directory, 'dist/ocf/holdfast/service');
    const user = `setpriv --reuid ${USER} --regid ${USER} --clear-groups prlimit --nproc=${LIMIT} --core=0`;
    const script = `#!/bin/sh\nHOLDFAST_LAUNCHER=${launcher} HA_RSCTMP=${home} exec ${user} ${launcher} "$@"\n`;
    writeFileSync(join(agents.directory, 'wrapped/limited/service'), script, { mode: 0o755 });
  });

  afterAll(() => agents.stop());

  test.each([
    ['Node.js aborts', 1],
    ['Node.js hangs', 3],
  ])('a start waits while %s', async (_, spare) => {
    const hogs = Array.from({ length: LIMIT - spare }, () =>
      spawn('sleep', ['60'], { uid: USER, gid: USER }),
    );
    const started = join(home, `started-${spare}`);
    const parameters = { command: `: > ${started}; exec sleep 60` };
    const result = agents.run('limited:service', 'start', parameters);
    await sleep(1000);
    const wasStarted = existsSync(started);
    await Promise.all(hogs.map((hog) => hog.kill() && once(hog, 'exit')));
    expect(await result).toMatchObject({ rcCode: 0 });
    await agents.expectCode('limited:service', 'stop', parameters, 0);
    expect(wasStarted).toBe(false);
  });

  test('an agent that has loaded waits until it can start its service', async () => {
    const started = join(home, 'started-late');
    const source = new URL(
      '../../packages/libraries/agent-sdk/src/process/supervised-process.ts',
      import.meta.url,
    );
    const script = `
      const { SupervisedProcess } = await import('${source}');
      process.setgid(${USER});
      process.setuid(${USER});
      console.log('loaded');
      const service = { command: '/bin/sh', args: ['-c', ': > ${started}'], env: {}, logFile: '${home}/late.log' };
      await new SupervisedProcess({ pidFile: '${home}/late.pid' }).start(service);`;
    // The limit does not apply until the agent gives up root. Its threads alone then exceed it.
    const node = [process.execPath, '--conditions=source', '--input-type=module', '-e', script];
    const agent = spawn('prlimit', [`--nproc=1:${LIMIT}`, ...node], { stdio: ['ignore', 'pipe', 'inherit'] });
    const exited = once(agent, 'exit');
    await once(agent.stdout, 'data');
    await sleep(1000);
    const wasStarted = existsSync(started);
    execFileSync('prlimit', [`--pid=${agent.pid}`, `--nproc=${LIMIT}:`], { uid: USER, gid: USER });
    expect([wasStarted, await exited]).toEqual([false, [0, null]]);
    await expect.poll(() => existsSync(started)).toBe(true);
  });
});
