import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { runPacemakerCommand } from '../../src/tool/run-pacemaker-command.ts';

let directory: string;
let socket: string;
let server: ReturnType<typeof createServer>;
/** The daemon's response to `/v1/daemon`. */
let daemonReport: { readonly commands?: string };

/** Start a fake daemon without a leader, which can only report on itself. */
beforeEach(async () => {
  directory = mkdtempSync(join(tmpdir(), 'holdfast-answer-'));
  socket = join(directory, 's');
  const script = '#!/bin/sh\necho "${0##*/} $*"\necho late >&2\nexit 7\n';
  writeFileSync(join(directory, 'crm_resource'), script, { mode: 0o755 });
  server = createServer(({ url }, response) => {
    const lost = { code: 'NO_LEADER', message: 'no leader', why: '', action: '', details: {} };
    response.end(
      JSON.stringify(url === '/v1/daemon' ? { ok: true, value: daemonReport } : { ok: false, error: lost }),
    );
  });
  await new Promise<void>((resolve) => server.listen(socket, resolve));
});
afterEach(async () => {
  server.closeAllConnections();
  await new Promise((resolve) => server.close(resolve));
  rmSync(directory, { recursive: true, force: true });
});

test.skipIf(process.getuid?.() !== 0)('never falls back to a program of the same name in PATH', async () => {
  daemonReport = {};
  const answer = await runPacemakerCommand('crm_resource', ['--force-stop', '-r', 'web'], { socket });
  expect(answer).toEqual({ code: 69, stdout: '', stderr: 'crm_resource: no leader is known yet\n' });
});

test('the daemon runs the agent and the caller writes the file of --output-to', async () => {
  daemonReport = { commands: directory };
  const args = ['--force-check', '-r', 'web', '--output-to=result.txt'];
  expect(await runPacemakerCommand('crm_resource', args, { socket })).toMatchObject({
    code: 7,
    stdout: 'crm_resource --force-check -r web\n',
    report: { file: 'result.txt' },
  });
});
