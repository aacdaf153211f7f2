import { pause } from '../../harness/timing.ts';
import { CpuTime } from './cpu-time.ts';
import type { LoadBalancer } from './load-balancers.ts';
import { type Machines, SERVICE } from './machines.ts';

/** Enough concurrent clients for packets to queue, as they do at a busy load balancer. */
const CLIENTS = 256;
/** Time for a program to become idle after its start. */
const SETTLE_MS = 2000;

interface Sample {
  /** Requests per second from many concurrent clients, each on a new connection. */
  readonly rate: number;
  /** The load balancer host's CPU time per request. Microseconds. */
  readonly costUs: number;
  /** The load balancer host's CPU time without clients. Milliseconds per second. */
  readonly restMs: number;
}

interface RateOptions {
  readonly machines: Machines;
  readonly fronts: readonly LoadBalancer[];
  readonly rounds: number;
  readonly seconds: number;
}

/**
 * Measures the new connections per second that one CPU can balance. The load balancers run one at a time, because a
 * pool's rules would slow the others down. @returns the lines of a table
 */
export async function measureRates(options: RateOptions): Promise<string[]> {
  const { machines, fronts, rounds } = options;
  const director = machines.directors[0]!;
  const time = await CpuTime.of(director, machines);
  // All load balancers connect from one address, so a port in TIME_WAIT would delay the next by a second.
  for (const each of machines.servers) await each.exec('sysctl', '-qw', 'net.ipv4.tcp_max_tw_buckets=0');
  await director.exec('ip', 'address', 'add', `${SERVICE}/24`, 'dev', 'eth2');
  const samples = new Map(fronts.map(({ name }): [string, Sample[]] => [name, []]));
  for (let round = 0; round < rounds; round += 1) {
    for (const { name, port, start, stop } of fronts) {
      await start(director);
      const sample = await measureOnce(`http://${SERVICE}:${port}/`, options, time);
      samples.get(name)!.push(sample);
      console.log(name, JSON.stringify(sample));
      await stop(director);
    }
  }
  await director.exec('ip', 'address', 'delete', `${SERVICE}/24`, 'dev', 'eth2');
  return tableOf(samples);
}

async function measureOnce(url: string, { machines, seconds }: RateOptions, time: CpuTime): Promise<Sample> {
  await pause(SETTLE_MS);
  // Measure the idle cost, because a pool checks its servers regardless of the number of clients.
  const restFrom = time.used();
  await pause(seconds * 1000);
  const restUs = time.used() - restFrom;
  const from = time.used();
  const args = ['-t1', `-c${CLIENTS}`, `-d${seconds}s`, '-H', 'Connection: close', url];
  const text = await machines.network.run('wrk', ...args);
  const usedUs = time.used() - from;
  const count = Number(/(\d+) requests in/.exec(text)?.[1]);
  const rate = Number(/Requests\/sec: +([\d.]+)/.exec(text)?.[1]);
  if (!(count > 0) || /Non-2xx|Socket errors/.test(text)) throw new Error(`${url}: ${text}`);
  return { rate, costUs: (usedUs - restUs) / count, restMs: restUs / 1000 / seconds };
}

function tableOf(samples: ReadonlyMap<string, readonly Sample[]>): string[] {
  const rows = [...samples].map(([name, all]) => {
    const median = (of: (sample: Sample) => number) =>
      all.map(of).toSorted((a, b) => a - b)[Math.floor((all.length - 1) / 2)]!;
    const costUs = median((each) => each.costUs);
    const numbers = [costUs, 1e6 / costUs, median((each) => each.rate), median((each) => each.restMs)];
    return `| ${[name, ...numbers.map(Math.round)].join(' | ')} |`;
  });
  return [
    '| new connections | processor time of the balancer for one, us | so one processor balances, a second | a second, all on this machine | at rest, ms a second |',
    '| --- | --: | --: | --: | --: |',
    ...rows,
  ];
}
