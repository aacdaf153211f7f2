import { chmodSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { AgentHost } from '../../src/spawner/agent-host.ts';

const directory = mkdtempSync(join(tmpdir(), 'agent-host-'));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** Starts an agent host that reports ready and then runs the shell command `answer` on the first request. */
function hostWith(answer: string): AgentHost {
  const path = join(directory, 'agent');
  const ready = `echo '{"id":0,"code":0,"errorOutput":""}' >&3`;
  writeFileSync(path, `#!/bin/sh\n${ready}\nread question\n${answer}\nsleep 50\n`);
  chmodSync(path, 0o755);
  return new AgentHost(path, { PATH: process.env.PATH ?? '' });
}

describe('an agent host process', () => {
  test.each([
    ['output that is not a response', 'echo debug >&3'],
    ['a response without an exit code', `echo '{"id":1}' >&3`],
    ['an unterminated response', 'head -c 5000000 /dev/zero >&3'],
  ])('is terminated if it sends %s, and the caller is notified', async (_, answer) => {
    const host = hostWith(answer);
    await expect.poll(() => host.state).toBe('open');
    const answered = await new Promise((resolve) =>
      host.send({ id: 1, action: 'monitor', environment: {} }, resolve),
    );
    expect([answered, host.state]).toEqual([undefined, 'ended']);
  });

  test('counts as exited if it cannot be spawned', () => {
    expect(new AgentHost('/bin/true', { LONG: 'x'.repeat(200_000) }).state).toBe('ended');
  });
});
