import { chmodSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { runById } from '../run-by-id.ts';

const directory = mkdtempSync(join(tmpdir(), 'holdfast-agents-'));
const file = join(directory, 'cib.xml');
const before = process.env['OCF_ROOT'];

const METADATA = `<?xml version="1.0"?>
<resource-agent name="thing"><version>1.1</version><parameters>
<parameter name="port" unique="1" required="1"><content type="integer"/></parameter>
</parameters><actions>
<action name="start" timeout="40s"/><action name="stop" timeout="50s"/>
<action name="monitor" timeout="20s" interval="15s"/><action name="meta-data" timeout="5s"/>
</actions></resource-agent>`;

process.env['OCF_ROOT'] = directory;
mkdirSync(join(directory, 'resource.d/acme'), { recursive: true });
writeFileSync(join(directory, 'resource.d/acme/thing'), `#!/bin/sh\ncat <<'END'\n${METADATA}\nEND\n`);
chmodSync(join(directory, 'resource.d/acme/thing'), 0o755);

beforeEach(() => {
  writeFileSync(file, '<cib validate-with="pacemaker-3.9"><configuration/><status/></cib>');
});

afterAll(() => {
  if (before === undefined) delete process.env['OCF_ROOT'];
  else process.env['OCF_ROOT'] = before;
  rmSync(directory, { recursive: true, force: true });
});

async function pcs(line: string): Promise<{ readonly code: number; readonly err: string }> {
  return runById('pcs', ['-f', file, ...line.split(' ')]);
}

test('on a file, operations get the timeouts that the locally installed agent advises', async () => {
  expect(await pcs('resource create web thing port=80')).toMatchObject({ code: 0 });
  const written = readFileSync(file, 'utf8');
  expect(written).toMatch(/class="ocf" provider="acme" type="thing"/);
  expect(written).toMatch(/id="web-monitor-interval-15s"/);
  expect(written).toMatch(/name="stop"[^>]*timeout="50s"|timeout="50s"[^>]*name="stop"/);
  expect((await pcs('resource create other ocf:acme:thing port=80')).err).toContain(
    'cannot have the same value for port',
  );
});

test('on a file, the locally installed agents are listed and described', async () => {
  const list = await runById('agent:list', ['acme', '--file', file]);
  expect(list).toEqual({ code: 0, out: 'ocf:acme:thing\n', err: '' });
  expect((await runById('agent:show', ['ocf:acme:thing', '--file', file])).out).toContain('port* (integer)');
  const missing = await runById('agent:show', ['ocf:acme:thin', '--file', file]);
  expect(missing.err).toContain('metadata for agent ocf:acme:thin not found');
});

test.each([
  ['resource create web ocf:acme:thing port=80 colour=red', 'colour'],
  ['resource create web ocf:acme:thing', 'port'],
  ['resource create web ocf:acme:thin port=80', 'ocf:acme:thin is not installed'],
])('%s is rejected without --force', async (line, problem) => {
  const refused = await pcs(line);
  expect(refused.code).not.toBe(0);
  expect(refused.err).toContain(problem);
  expect((await pcs(`${line} --force`)).code).toBe(0);
});

test('on a file, crm configure also checks a statement against the agent metadata', async () => {
  const crm = (line: string): ReturnType<typeof pcs> =>
    runById('crm', ['configure', ...line.split(' '), '--file', file]);
  const refused = await crm('primitive web ocf:acme:thing params port=80 colour=red');
  expect(refused.code).not.toBe(0);
  expect(refused.err).toContain('colour');
  expect(readFileSync(file, 'utf8')).not.toContain('web');
  expect(await crm('primitive web ocf:acme:thing params port=80')).toMatchObject({ code: 0 });
  expect(await crm('primitive f stonith:external/ssh params hostlist=n1')).toMatchObject({ code: 0 });
});

test('accepts agents of a provider that is not installed locally, since other hosts may have it', async () => {
  expect(await pcs('resource create web ocf:elsewhere:thing a=b')).toMatchObject({ code: 0 });
});

test('an agent that is killed during meta-data does not block the command', async () => {
  const agent = join(directory, 'resource.d/acme/stuck');
  writeFileSync(agent, '#!/bin/sh\nsleep 30 &\necho $! >> "$OCF_ROOT/pids"\nkill -9 $$\n', { mode: 0o755 });
  const startMs = performance.now();
  await pcs('resource create stuck ocf:acme:stuck');
  const left = readFileSync(join(directory, 'pids'), 'utf8').trim().split('\n');
  for (const pid of left) process.kill(Number(pid));
  expect(performance.now() - startMs).toBeLessThan(20_000);
}, 40_000);
