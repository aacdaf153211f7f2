import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { type AddressInfo, connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { afterAll, afterEach, expect, test } from 'vitest';
import { DashboardListener } from '../../src/dashboard/dashboard-listener.ts';

const host = '127.0.0.1';
const directory = mkdtempSync(join(tmpdir(), 'holdfast-dashboard-'));
let listener: DashboardListener | undefined;

afterEach(() => listener?.stop());
afterAll(() => rmSync(directory, { recursive: true, force: true }));

/** Connects to a listener that runs `program` as the dashboard. Returns the response and the logged events. */
async function visit(
  program: string,
): Promise<{ readonly answer: string; readonly events: readonly string[] }> {
  const probe = createServer();
  await new Promise<void>((resolve) => probe.listen(0, host, resolve));
  const { port } = probe.address() as AddressInfo;
  await new Promise((resolve) => probe.close(resolve));
  const events: string[] = [];
  await new Promise<void>((resolve) => {
    const settings = { listen: { host, port }, address: `${host}:${port}`, certificate: null };
    const logger = {
      log: ({ event }: { event: string }) => {
        events.push(event);
        resolve();
      },
    };
    listener = new DashboardListener({ settings, socket: '/nowhere', program, ownCertificate: '', logger });
    listener.start();
  });
  return { answer: await text(connect(port, host)), events };
}

test('the dashboard program is spawned for the first connection and serves it', async () => {
  const program = join(directory, 'program.mjs');
  writeFileSync(program, "process.on('message', (_, socket) => socket?.end('hello'));");
  expect(await visit(program)).toEqual({ answer: 'hello', events: ['dashboard-listening'] });
});

test("the dashboard program does not inherit the daemon's protection from the OOM killer", async ({
  skip,
}) => {
  const program = join(directory, 'program.mjs');
  const score = '/proc/self/oom_score_adj';
  writeFileSync(
    program,
    `import { readFileSync } from 'node:fs';
    process.on('message', (_, socket) => socket?.end(readFileSync('${score}', 'utf8')));`,
  );
  const own = readFileSync(score, 'utf8');
  try {
    writeFileSync(score, '-900');
  } catch {
    skip('only root may protect a process');
  }
  try {
    expect((await visit(program)).answer.trim()).toBe('0');
  } finally {
    writeFileSync(score, own);
  }
});

test('if the dashboard program cannot be spawned, the connection is closed and the daemon keeps running', async () => {
  // The NUL in the path makes the spawn fail synchronously, as it would on a host without memory.
  expect(await visit('no\0program')).toEqual({
    answer: '',
    events: ['dashboard-listening', 'dashboard-failed'],
  });
});
