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

  /** The number of threads of an agent that has loaded. */
  const count = `console.log(require('fs').readdirSync('/proc/self/task').length)`;
  const threads = Number(execFileSync(process.execPath, ['-e', count], { encoding: 'utf8' }));

  test.each([
    ['Node.js aborts', 1],
    ['Node.js hangs', 3],
    ['the agent cannot start the service', threads],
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
});
