import { fileURLToPath } from 'node:url';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { CLIENT_ADDRESS } from '../../harness/rack/switch.ts';
import { pause, until } from '../../harness/timing.ts';
import type { LoadBalancer } from './load-balancers.ts';
import { GATEWAY, type Machines, runAgent, SERVICE, startServer, stopProgram } from './machines.ts';

/** Time that a cluster takes to detect a loss, fence the node and compute a transition (`crash` in README.md). */
const DECISION_MS = 1000;
/** Long enough for the slowest load balancer to detect an event and settle. */
const AFTER_MS = 6000;

interface RequestResult {
  readonly startMs: number;
  readonly tookMs: number;
  readonly isOk: boolean;
}

/** Counts the failed requests in each event, for all load balancers at once. @returns the lines of a table */
export async function measureEvents(options: {
  readonly machines: Machines;
  readonly fronts: readonly LoadBalancer[];
  /** Requests per second through each load balancer. */
  readonly rate: number;
}): Promise<string[]> {
  const { machines, fronts } = options;
  const { directors, servers } = machines;
  const [one, two] = directors as [Machine, Machine];
  const [first, ...others] = servers as [Machine, ...Machine[]];
  // Without masquerading, responses must return through the host that has the virtual IP.
  for (const each of servers) await each.exec('ip', 'route', 'add', `${CLIENT_ADDRESS}/32`, 'via', GATEWAY);
  for (const director of directors) for (const { start } of fronts) await start(director);
  await runVirtualIps(one, 'start');
  const { answers, end } = startClients(options);
  const serveBy = async (list: readonly Machine[]) => {
    for (const each of directors) for (const front of fronts) await front.serveBy(each, list);
  };
  const events: readonly [string, () => Promise<unknown>][] = [
    ['nothing happens', () => pause(0)],
    ['a server is killed', () => stopProgram(first, 'web', 'KILL')],
    ['it comes back', () => startServer(first)],
    ['a server is drained, then stopped', () => serveBy(others).then(() => stopProgram(first, 'web'))],
    ['it is started, then added', () => startServer(first).then(() => serveBy(servers))],
    [
      'the address moves as planned',
      () => runVirtualIps(one, 'stop').then(() => runVirtualIps(two, 'start')),
    ],
    [
      'the machine that balances loses its power',
      async () => {
        await machines.network.disconnect(two);
        await two.powerOff();
        await pause(DECISION_MS);
        await runVirtualIps(one, 'start');
      },
    ],
  ];
  const rows: string[] = [];
  try {
    await until('answers through each', 30_000, () => answers.every((each) => each.some(({ isOk }) => isOk)));
    for (const [name, happen] of events) {
      await pause(1000);
      const sinceMs = Date.now();
      await happen();
      await pause(AFTER_MS);
      const cells = answers.map((all) => resultOf(all.filter(({ startMs }) => startMs >= sinceMs)));
      rows.push(`| ${[name, ...cells].join(' | ')} |`);
      console.log(rows.at(-1));
    }
  } finally {
    end();
  }
  const head = ['failed requests, longest wait', ...fronts.map(({ name }) => name)];
  return [`| ${head.join(' | ')} |`, `| --- |${' --: |'.repeat(fronts.length)}`, ...rows];
}

/** Starts or stops the service and gateway virtual IPs on a host. */
async function runVirtualIps(director: Machine, action: 'start' | 'stop'): Promise<void> {
  for (const ip of [SERVICE, GATEWAY])
    await runAgent(director, ['vip', action], `vip-${ip}`, { ip, nic: 'eth2' });
}

/** Starts one continuously requesting client for each load balancer. */
function startClients({ machines, fronts, rate }: Parameters<typeof measureEvents>[0]): {
  readonly answers: readonly (readonly RequestResult[])[];
  readonly end: () => void;
} {
  const script = fileURLToPath(new URL('./asking-client.ts', import.meta.url));
  const answers = fronts.map((): RequestResult[] => []);
  const clients = fronts.map(({ port }, at) => {
    const args = ['--no-warnings', script, `http://${SERVICE}:${port}/`, String(rate)];
    return machines.network.followClient(process.execPath, args, (line) => {
      const [startMs, tookMs, result] = line.split(' ');
      answers[at]!.push({ startMs: Number(startMs), tookMs: Number(tookMs), isOk: result === 'ok' });
    });
  });
  return { answers, end: () => clients.forEach((each) => void each.kill('SIGTERM')) };
}

function resultOf(answers: readonly RequestResult[]): string {
  const failed = answers.filter(({ isOk }) => !isOk).length;
  const longestMs = Math.max(0, ...answers.map(({ tookMs }) => tookMs));
  return `${failed} of ${answers.length}, ${(longestMs / 1000).toFixed(1)} s`;
}
