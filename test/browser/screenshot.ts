// Writes docs/dashboard.png: the dashboard of the development cluster after a failover and a bad change.
// Run it after `npm run build`.
import { execFileSync, spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { ControlClient } from '../../packages/libraries/client/src/index.ts';
import { killNode } from '../../packages/programs/lab/src/dev-faults.ts';
import { startLoopbackCluster } from '../harness/loopback/loopback-cluster.ts';
import { ROOT } from '../harness/paths.ts';
import { pause, until } from '../harness/timing.ts';
import { openBrowser } from './open-browser.ts';

const TIMEOUT_MS = 90_000;
const IDLE_MS = 12_000;
const HOLDFAST = `${ROOT}/packages/cli/dist/bundle/holdfast`;

const browser = await openBrowser();
const cluster = await startLoopbackCluster({ example: `${ROOT}/examples/first-cluster` });
try {
  const { members } = cluster.record;
  const webNode = async (socketPath: string) =>
    (await new ControlClient({ socketPath }).status()).resources.find(({ id }) => id === 'web')?.nodes[0];
  const victim = await until('the web service', TIMEOUT_MS, () => webNode(members[0]?.socket ?? ''));
  const socket = members.find(({ name }) => name !== victim)?.socket ?? '';
  // Let the cluster become idle, so that the history shows the failover as an incident of its own.
  await pause(IDLE_MS);
  killNode(cluster.record, victim);
  await until('the failover', TIMEOUT_MS, async () => ((await webNode(socket)) ?? victim) !== victim);
  await until('the end of the incident', TIMEOUT_MS, async () => {
    const { nodes, incidents } = await new ControlClient({ socketPath: socket }).status();
    return nodes.every(({ state }) => state === 'online') && incidents === undefined;
  });
  const change = ['resource', 'param', 'visitors', 'set', 'command', 'exec /opt/visitors/run'];
  execFileSync(HOLDFAST, [...change, '--yes', '--socket', socket]);
  await takeScreenshot(socket);
} finally {
  await cluster.close();
  await browser.close();
}

/** Opens the dashboard of a node and saves it as soon as an incident is open. */
async function takeScreenshot(socket: string): Promise<void> {
  const server = spawn(HOLDFAST, ['dashboard', '--socket', socket]);
  try {
    let url: string | undefined;
    createInterface({ input: server.stdout }).on('line', (line) => {
      url ??= /http:\S+/.exec(line)?.[0];
    });
    await until(
      'an incident',
      TIMEOUT_MS,
      async () => (await new ControlClient({ socketPath: socket }).status()).incidents,
    );
    const page = await browser.newPage({ viewport: { width: 1100, height: 740 } });
    await page.goto(await until('the URL of the dashboard', TIMEOUT_MS, () => url));
    await page.getByText('was lost').first().waitFor({ timeout: TIMEOUT_MS });
    await page.getByRole('button', { name: '1 hour' }).click();
    await pause(2000);
    await page.screenshot({ path: `${ROOT}/docs/dashboard.png` });
  } finally {
    server.kill();
  }
}
