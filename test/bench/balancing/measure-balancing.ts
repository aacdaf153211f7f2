/**
 * Compares the pool agent with HAProxy and nginx, with two load balancer hosts, two web servers and a client. It first
 * measures the balancer's CPU time per new connection. It then counts the failed requests while a server is killed,
 * drained and added, while the virtual IP moves, and while the active balancer loses power. Needs root, haproxy, nginx,
 * nftables and wrk.
 *
 *   node --conditions=source test/bench/balancing/measure-balancing.ts [--rounds 3] [--seconds 4] [--rate 40]
 */
import { parseArgs } from 'node:util';
import { haproxyBalancer, nginxBalancer, poolBalancer } from './load-balancers.ts';
import { Machines } from './machines.ts';
import { measureEvents } from './measure-events.ts';
import { measureRates } from './measure-rates.ts';

const { values } = parseArgs({
  options: {
    rounds: { type: 'string', default: '3' },
    seconds: { type: 'string', default: '4' },
    rate: { type: 'string', default: '40' },
  },
});
const machines = new Machines();
try {
  await machines.open();
  const { servers } = machines;
  const fronts = [
    poolBalancer({ name: 'pool', port: 80, servers }),
    poolBalancer({ name: 'pool, `backend=haproxy`', port: 81, servers }, { backend: 'haproxy' }),
    haproxyBalancer({ name: 'HAProxy', port: 82, servers }),
    nginxBalancer({ name: 'nginx', port: 83, servers }),
  ];
  const [rounds, seconds] = [Number(values.rounds), Number(values.seconds)];
  const rates = await measureRates({ machines, fronts, rounds, seconds });
  console.log(`\n${rates.join('\n')}\n`);
  const through = { method: 'flow-hash', masquerade: 'false' };
  const all = [...fronts, poolBalancer({ name: 'pool, `flow-hash`', port: 84, servers }, through)];
  const events = await measureEvents({ machines, fronts: all, rate: Number(values.rate) });
  console.log(`\n${events.join('\n')}`);
} finally {
  await machines.close();
}
