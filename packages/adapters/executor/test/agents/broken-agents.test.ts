// @module-tag system

import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { TestExecutor } from './test-executor.ts';

const METADATA = `[ "$1" != meta-data ] || exec echo '<resource-agent name="a"><parameters/><actions/></resource-agent>'`;
const directory = mkdtempSync(join(tmpdir(), 'holdfast-broken-'));
const executor = new TestExecutor({ ocfDirectories: [directory], runFolder: join(directory, 'run') });
let agents = 0;

beforeAll(() => {
  mkdirSync(join(directory, 'test'));
  return executor.start({ asks: true });
});

afterAll(async () => {
  await executor.stop();
  rmSync(directory, { recursive: true });
});

function install(program: string, type = `agent${++agents}`) {
  const file = join(directory, 'test', type);
  writeFileSync(file, program, { mode: 0o755 });
  return { type, file, run: (operation: string) => executor.run(`ocf:test:${type}`, operation) };
}

describe('an agent that cannot run', () => {
  test.each([
    ['a missing fi', `#!/bin/sh\nif true; then\n${METADATA}\n`, /exited with 2: .*syntax error/i],
    ['a missing library', `#!/bin/sh\n. /nonexistent/functions\n${METADATA}\n`, /nonexistent\/functions/],
    ['a missing module', `#!${process.execPath}\nrequire('nonexistent');\n`, /exited with 1/],
    [
      'a missing interpreter',
      '#!/nonexistent/python3\n',
      /the interpreter \/nonexistent\/python3 .* is missing/,
    ],
    ['an empty file', '', /truncated|ENOEXEC/],
    ['CRLF line ends', `#!/bin/sh\r\n${METADATA}\r\n`, /has CRLF line ends/],
  ])('because of %s has done nothing', async (_, program, reason) => {
    const agent = install(program);
    for (const operation of ['monitor', 'start', 'stop'])
      expect(await agent.run(operation)).toMatchObject({
        agentFault: 'broken',
        notExecuted: true,
        exitReason: expect.stringMatching(reason),
      });
  });

  test('may have acted before a syntax error that its metadata does not reach', async () => {
    const agent = install(`#!/bin/sh\n${METADATA}\nif true; then\n`);
    expect(await agent.run('start')).toMatchObject({ agentFault: 'broken', notExecuted: false });
  });

  test('does not succeed because an update has truncated it', async () => {
    const agent = install(`#!/bin/sh\n${METADATA}\nexit 0\n`);
    expect(await agent.run('start')).not.toHaveProperty('agentFault');
    // The start makes the executor read the metadata, and this waits for that.
    await executor.executor.descriptions.describe([`ocf:test:${agent.type}`]);
    install('#!/bin/sh\nstop() { :; }\n', agent.type);
    for (const operation of ['stop', 'monitor'])
      expect(await agent.run(operation)).toMatchObject({
        agentFault: 'broken',
        exitReason: expect.stringMatching(/truncated/),
      });
  });

  test('counts as missing without its execute permission', async () => {
    const agent = install(`#!/bin/sh\n${METADATA}\n`);
    chmodSync(agent.file, 0o644);
    expect(await agent.run('stop')).toMatchObject({ agentFault: 'missing', rcCode: 5 });
  });
});

describe('a failure is the failure of the service', () => {
  test.each([
    ['if the metadata can be read', `${METADATA}\necho down >&2; exit 1`],
    [
      'if the agent has no metadata',
      'case $1 in monitor) echo down >&2; exit 1;; *) echo usage >&2; exit 1;; esac',
    ],
    ['if an agent without metadata fails in silence', 'exit 1'],
    [
      'if it quotes the syntax error of another file',
      `${METADATA}\necho "/etc/app: 3: syntax error" >&2; exit 2`,
    ],
  ])('%s', async (_, program) => {
    expect(await install(`#!/bin/sh\n${program}\n`).run('monitor')).not.toHaveProperty('agentFault');
  });
});
