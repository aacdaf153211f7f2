// @module-tag kernel

import { expect, onTestFinished } from 'vitest';
import { guests, run, runClient, scenario, waitFor } from '../harness/qemu/lab.ts';
import {
  exampleConfiguration,
  fencedCluster,
  loadConfiguration,
  type Node,
  peerOf,
  runOnNodes,
  waitForStart,
} from './cluster.ts';

const DIRECT = '10.77.0.102';
const TUNNEL = '10.77.0.103';
const NAT = '10.77.0.104';
const ADDRESSES = [DIRECT, TUNNEL, NAT];
/** The virtual IP through which the server routes its replies to NAT connections. */
const GATEWAY = '10.77.1.100';
/** The real server of each pool, as `ipvsadm --save` prints it. */
const RULES = [
  `-a -t ${DIRECT}:80 -r 10.77.0.3:80 -g -w 1`,
  `-a -t ${TUNNEL}:80 -r 10.77.0.3:80 -i -w 1`,
  `-a -t ${NAT}:80 -r 10.77.1.3:80 -m -w 1`,
];
const PAGE = 'served by node3';
const SLOW_CHECKS = 'check_interval=20s check_timeout=20s';
const MONITOR = 'op monitor interval=5min';

/** Two more pools beside the example's, so that one takeover covers all three forwarding methods. */
const OTHER_POOLS = `
op_defaults timeout=300s
primitive tunnel-director ocf:holdfast:pool params ip=${TUNNEL} port=80 servers=10.77.0.3 backend=ipvs \
  forwarding=tunnel sync_interface=eth0 ${SLOW_CHECKS} ${MONITOR}
primitive nat-director ocf:holdfast:pool params ip=${NAT} port=80 servers=10.77.1.3 backend=ipvs \
  forwarding=nat sync_interface=eth0 ${SLOW_CHECKS} ${MONITOR}
group other-director tunnel-director nat-director
clone other-directors other-director
primitive tunnel-address ocf:holdfast:vip params ip=${TUNNEL} ${MONITOR}
primitive nat-gateway ocf:holdfast:vip params ip=${GATEWAY} ${MONITOR}
primitive nat-address ocf:holdfast:vip params ip=${NAT} ${MONITOR}
group other-addresses tunnel-address nat-gateway nat-address
colocation addresses-together inf: other-addresses service-address
order other-directors-first Mandatory: other-directors other-addresses`;

/** The client is in the server's own network, so only a rule makes the replies to NAT connections take the gateway. */
const REAL_SERVER = `
sysctl -qw net.ipv4.conf.all.arp_ignore=1 net.ipv4.conf.all.arp_announce=2
ip address add ${DIRECT}/32 dev lo
modprobe ipip
sysctl -qw net.ipv4.conf.all.rp_filter=0 net.ipv4.conf.tunl0.rp_filter=0
ip link set tunl0 up
ip address add ${TUNNEL}/32 dev tunl0
ip rule add from 10.77.1.3 to 10.77.0.254 table 100
ip route add default via ${GATEWAY} dev eth1 table 100
mkdir /root/www
echo '${PAGE}' > /root/www/index.html
setsid -f python3 -m http.server -b 0.0.0.0 -p HTTP/1.1 -d /root/www 80 > /dev/null 2>&1
until curl -sf http://10.77.0.3/; do sleep 1; done`;

/** A TCP connection from this host that is never opened again. */
interface Connection {
  /** Matches the connection in the output of `ipvsadm --list --connection`. */
  readonly entry: RegExp;
  /** Sends an HTTP request and waits for the response. @throws Error if the connection breaks */
  request(): Promise<void>;
}

scenario('IPVS connections survive the power loss of their director with NAT, DR and TUN', async () => {
  const active = await startDirectors();
  const standby = peerOf(active);
  await expectNewConnections();

  const used = ADDRESSES.map((address, index) => connect(address, 20_000 + index));
  // These send nothing before the takeover. With its default threshold, IPVS would not synchronize them.
  const silent = ADDRESSES.map((address, index) => connect(address, 21_000 + index));
  const all = [...used, ...silent];
  await Promise.all(used.map((connection) => connection.request()));
  await waitFor(`${standby} knows all connections`, async () => {
    const table = await run(standby, 'ipvsadm --list --connection --numeric');
    return all.every(({ entry }) => entry.test(table));
  });

  await guests.powerOff(guests.machine(active));
  await waitForAddresses(standby, standby);
  await Promise.all(all.map((connection) => connection.request()));
  await expectNewConnections();
});

/** Starts the example and the other pools, and returns the active director once both have the server in each pool. */
async function startDirectors(): Promise<Node> {
  await fencedCluster();
  await run('node3', REAL_SERVER, 120);
  // An emulated CPU could take longer to load the modules than the agent allows for ipvsadm.
  await runOnNodes('sysctl -qw net.ipv4.ip_forward=1; modprobe -a ip_vs_wlc ip_vs_wrr');
  const example = exampleConfiguration('ipvs-directors', { address: DIRECT, servers: '10.77.0.3' });
  await loadConfiguration(example.replace(' check=http ', ` check=http ${SLOW_CHECKS} `) + OTHER_POOLS);
  const active = await waitForStart('node1', 'service-address');
  await waitForAddresses('node1', active);
  await waitFor('both directors have the server in each pool', async () => {
    const tables = await runOnNodes('ipvsadm --save --numeric');
    return tables.every((table) => RULES.every((rule) => table.includes(rule)));
  });
  return active;
}

async function waitForAddresses(observer: Node, holder: Node): Promise<void> {
  // nat-address is the last of its group.
  for (const address of ['service-address', 'nat-address']) await waitForStart(observer, address, holder);
}

async function expectNewConnections(): Promise<void> {
  for (const address of ADDRESSES) {
    const args = ['-t', '30', '-', `TCP:${address}:80,connect-timeout=30`];
    const { output } = await runClient('socat', args, 'GET / HTTP/1.0\r\n\r\n');
    expect(output, `a new connection to ${address}`).toContain(PAGE);
  }
}

function connect(address: string, clientPort: number): Connection {
  const child = guests.spawnClient('socat', '-', `TCP:${address}:80,sourceport=${clientPort}`);
  onTestFinished(() => void child.kill());
  let received = '';
  for (const stream of [child.stdout, child.stderr]) {
    stream?.on('data', (data) => {
      received += data;
    });
  }
  // A request reports a broken connection by the exit of socat.
  child.stdin?.on('error', () => undefined);
  return {
    entry: new RegExp(`ESTABLISHED +10.77.0.254:${clientPort} +${address}:80 `),
    async request() {
      const start = received.length;
      child.stdin?.write('GET / HTTP/1.1\r\nHost: shop\r\n\r\n');
      const hasResponse = () => {
        if (child.exitCode !== null) throw new Error(`the connection to ${address} broke:\n${received}`);
        return received.includes(PAGE, start);
      };
      await waitFor(`${address} has responded to port ${clientPort}`, hasResponse, 90);
    },
  };
}
