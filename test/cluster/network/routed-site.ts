import type { ChildProcess } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { Machine } from '../../harness/namespaces/machine.ts';
import { NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import { CLIENT_ADDRESS } from '../../harness/rack/switch.ts';
import { SHIPPED_TIMING, until } from '../../harness/timing.ts';

export const ROUTER = CLIENT_ADDRESS;
export const ROUTED_ADDRESS = '198.51.100.10';

/** Resolves the name for each request, and prints the answers. */
const CLIENT = `
import http.client, sys, time
while True:
    try:
        connection = http.client.HTTPConnection(sys.argv[1], timeout=0.5)
        connection.request('GET', '/')
        print(connection.getresponse().read().decode(), flush=True)
    except (OSError, http.client.HTTPException):
        pass
    connection.close()
    time.sleep(0.1)`;

/** A cluster behind a router, and a client in another subnet. The rack's switch is the router and the name server. */
export class RoutedSite {
  readonly cluster = new NamespaceCluster();
  /** Each sighting of the service or its address on two hosts at once. */
  readonly overlaps: string[] = [];
  readonly #answers: { readonly atMs: number; readonly node: string }[] = [];
  readonly #client = new Machine({
    name: 'client',
    directory: join(this.cluster.directory, 'client'),
    addresses: [],
    root: '',
    fenceAgents: '',
  });
  readonly #started: ChildProcess[] = [];
  #sampler: NodeJS.Timeout | undefined;

  async open(nodes: number): Promise<void> {
    const { cluster } = this;
    // Trackers read the state of a link from sysfs, which must be that of the host's own network namespace.
    cluster.equip = async (machine) =>
      void (await machine.script(`mount -t sysfs sysfs /sys; ip route add default via ${ROUTER}`));
    await cluster.open(nodes, { ...SHIPPED_TIMING, balancers: '0.0.0.0' });
    cluster.observer?.stop();
    await this.#client.powerOn();
    await cluster.network.run(
      'sh',
      '-ec',
      `ip link add far up type veth peer name eth0 netns ${this.#client.pid}
      ip address add 10.88.0.254/24 dev far; sysctl -qw net.ipv4.ip_forward=1`,
    );
    await this.#client.script(`ip link set eth0 up && ip address add 10.88.0.1/24 dev eth0 && ip route add default via 10.88.0.254 &&
      mount --bind ${this.write('resolv.conf', `nameserver ${ROUTER}\n`)} /etc/resolv.conf`);
    this.#sampler = setInterval(() => {
      // The hosts are read one after another, so only a second reading shows that two have it at once.
      if (this.holders().length > 1 && this.holders().length > 1) this.overlaps.push(this.holders().join());
    }, 100);
  }

  /** Returns the hosts whose kernel has the address or the service's listening socket. */
  holders(): string[] {
    const isHolder = (machine: Machine) => {
      try {
        const read = (name: string) => readFileSync(`/proc/${machine.pid}/net/${name}`, 'utf8');
        return read('fib_trie').includes(ROUTED_ADDRESS) || read('tcp').includes(':0050 00000000:0000 0A');
      } catch {
        // The host is off.
        return false;
      }
    };
    return this.cluster.machines.filter(isHolder).map(({ name }) => name);
  }

  /** Writes a file that all hosts can read, and returns its path. */
  write(name: string, text: string): string {
    writeFileSync(join(this.cluster.directory, name), text);
    return join(this.cluster.directory, name);
  }

  startOnRouter(command: string, ...args: string[]): ChildProcess {
    const child = this.cluster.network.followClient(command, args, () => undefined);
    this.#started.push(child);
    return child;
  }

  startClient(host: string): void {
    const { stdout } = this.#client.spawnInteractive('/usr/bin/python3', '-c', CLIENT, host);
    createInterface(stdout!).on('line', (node) => this.#answers.push({ atMs: Date.now(), node }));
  }

  /** Waits for the client's next answer from any host but one, and returns the host that gave it. */
  async nextServer(other?: Machine): Promise<Machine> {
    const from = this.#answers.length + 1;
    const answer = await until('an answer', 120_000, () =>
      this.#answers.slice(from).find(({ node }) => node !== other?.name),
    );
    return this.cluster.machine(answer.node);
  }

  longestSilenceMs(sinceMs: number): number {
    const times = [sinceMs, ...this.#answers.map(({ atMs }) => atMs).filter((atMs) => atMs > sinceMs)];
    return Math.max(...times.map((atMs, at) => atMs - (times[at - 1] ?? atMs)));
  }

  async close(): Promise<void> {
    clearInterval(this.#sampler);
    for (const child of this.#started) child.kill('SIGKILL');
    await this.#client.powerOff();
    await this.cluster.close();
  }
}
