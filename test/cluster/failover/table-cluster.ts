import { randomBytes } from 'node:crypto';
import type { StatusReport } from '@holdfast/protocol';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { freeze } from '../../harness/rack/freeze.ts';
import { VIRTUAL_IP } from '../../harness/rack/rack.ts';
import { pause, until } from '../../harness/timing.ts';
import type { Command, Fault, Happening, TableCluster } from '../../recovery/cluster.ts';
import { primitiveOf, statementsOf } from '../../recovery/statements.ts';
import type { Cell } from '../../recovery/table.ts';
import { COMMAND_LINE, TableHosts } from './table-hosts.ts';

const ADDRESS = 'address';

/** Returns once the drain has started its command, which never ends. */
const HOLD_DRAIN = `
${COMMAND_LINE} node drain --within 1h -- sh -c 'touch /run/drained; exec sleep 1d' < /dev/null > /run/drain.log 2>&1 &
until [ -e /run/drained ]; do
  kill -0 $! || { cat /run/drain.log >&2; exit 1; }
  sleep 0.2
done`;

const path = (from: string, to: string) => `iifname "${from}-link0" oifname "${to}-link0"`;
const bothWays = (match: string) => [`iifname ${match}`, `oifname ${match}`];

/**
 * Runs the cluster of a cell of the recovery table with real daemons. The interface's actions on the hosts return at
 * once, so they are queued, and whatever takes time waits for that queue.
 */
export class RealTableCluster implements TableCluster {
  /** What was done and what happened, with the time of day as in the daemons' logs. */
  readonly trace: string[] = [];
  readonly #hosts: TableHosts;
  /** Hosts that are cut off from every network. */
  readonly #isolated = new Set<string>();
  /** The services that are being killed, as `NODE SERVICE`. Their end is not a stop. */
  readonly #killed = new Set<string>();
  /** The nftables expressions for the frames that the condition drops. */
  readonly #dropped: string[] = [];
  #deadDevice: string | undefined;
  #queue: Promise<unknown> = Promise.resolve();
  #listener: (happening: Happening) => void = () => undefined;

  constructor(cell: Cell) {
    const hosts = new TableHosts(cell);
    this.#hosts = hosts;
    hosts.onPowerLoss = ({ name }) => {
      if (!hosts.power.keepsOff.has(name)) this.#report({ kind: 'reset', node: name });
    };
    hosts.watcher.onChange = (kind, host, service = ADDRESS) => {
      // A host that loses power loses its address too.
      if (!hosts.running.has(host)) return;
      if (kind === 'stopped' && this.#killed.delete(`${host.name} ${service}`)) return;
      this.#report({ kind, node: host.name, service });
    };
  }

  /** The directory with the logs, which `close` deletes unless HOLDFAST_KEEP is set. */
  get directory(): string {
    return this.#hosts.directory;
  }

  open(): Promise<void> {
    this.#note('the hosts boot');
    return this.#hosts.open();
  }

  async close(): Promise<void> {
    await this.#queue.catch(() => undefined);
    await this.#hosts.close();
  }

  /** Returns the messages of the daemons that have exited because of a bug. */
  failedAssertions(): string[] {
    const failures = this.#hosts.records('daemon-failed', 0);
    return failures.filter(({ code }) => code === 'ASSERTION').map((record) => JSON.stringify(record));
  }

  nowMs(): number {
    return performance.now();
  }

  async wait(forMs: number): Promise<void> {
    await Promise.all([this.#queue, pause(forMs)]);
  }

  listen(listener: (happening: Happening) => void): void {
    this.#listener = listener;
  }

  holders(service: string): readonly string[] {
    const { machines, running, watcher } = this.#hosts;
    const holds = (host: Machine) =>
      service === ADDRESS ? watcher.holders.has(host) : watcher.hasDummy(host, service);
    return machines.filter((host) => running.has(host) && holds(host)).map(({ name }) => name);
  }

  hasDaemon(node: string): boolean {
    return this.#hosts.isUnitActive(this.#hosts.machine(node));
  }

  async status(node: string): Promise<StatusReport | undefined> {
    await this.#queue;
    try {
      const status: StatusReport = JSON.parse(await this.#hosts.holdfast(node, 'status --json'));
      this.#note(`status of ${node}: the leader is ${status.leader}; ${status.warnings.join(' ')}`);
      return status;
    } catch (error) {
      this.#note(`status of ${node}: ${messageOf(error)}`);
      return undefined;
    }
  }

  async run(via: string, command: Command): Promise<string | undefined> {
    await this.#queue;
    this.#note(`operator on ${via}: ${JSON.stringify(command)}`);
    try {
      await this.#execute(via, command);
      return undefined;
    } catch (error) {
      this.#note(`operator: ${messageOf(error)}`);
      return messageOf(error);
    }
  }

  touch(): void {
    this.#enqueue('an attribute is set', () => {
      const node = this.#hosts.layout.nodes.find((each) => this.hasDaemon(each)) ?? '';
      // The entry needs a full frame even if it is compressed.
      const words = `node attribute ${node} set note ${randomBytes(2000).toString('hex')} --yes`;
      this.#hosts.holdfast(node, words).catch(() => this.#note('the attribute is not confirmed'));
    });
  }

  inject(fault: Fault, node: string, peer: string): void {
    const hosts = this.#hosts;
    const drop = (...matches: string[]) => {
      this.#dropped.push(...matches);
      return this.#rewire();
    };
    const faults: Record<Fault, () => unknown> = {
      'read-only-disk': () => hosts.stateDisk.turnReadOnly(),
      'hanging-disk': () => hosts.stateDisk.hang(),
      'small-mtu': () => drop(...bothWays(`"${node}-link0" ip length > 1000`)),
      // Without ARP, the other direction would soon fail as well.
      'one-way-path': () => drop(`${path(node, peer)} ether type ip`),
      'lossy-path': () =>
        drop(...[path(node, peer), path(peer, node)].map((each) => `${each} numgen random mod 100 < 10`)),
      'dead-device': () => {
        this.#deadDevice = node;
        return this.#rewire();
      },
      'slow-store': () => hosts.setStoreLatency(300),
      'wrong-clock': () => hosts.setClockOffset(3600),
    };
    this.#enqueue(`fault: ${fault} on ${node}`, faults[fault]);
  }

  kill(node: string, service: string): void {
    const host = this.#hosts.machine(node);
    const script =
      service === ADDRESS ? `ip address delete ${VIRTUAL_IP}/24 dev eth2` : `rm /run/Dummy-${service}.state`;
    const key = `${node} ${service}`;
    this.#enqueue(`fault: ${service} is killed on ${node}`, async () => {
      if (!this.holders(service).includes(node)) return;
      this.#killed.add(key);
      // This fails if the service has just been stopped, or its host reset.
      await host.script(script).catch(() => undefined);
      await until(
        `the end of ${service}`,
        5000,
        () => !this.#killed.has(key) || !this.#hosts.running.has(host),
      );
      this.#killed.delete(key);
    });
  }

  stopDaemon(node: string): void {
    this.#enqueue(`the daemon of ${node} is stopped`, () => this.#hosts.stopUnit(this.#hosts.machine(node)));
  }

  startDaemon(node: string): void {
    const host = this.#hosts.machine(node);
    this.#enqueue(`the daemon of ${node} is started`, async () => {
      // A host that was reset meanwhile starts its daemon when it boots.
      if (this.#hosts.running.has(host) && !this.hasDaemon(node)) await this.#hosts.launch(host);
    });
  }

  powerOff(node: string): void {
    this.#enqueue(`${node} is switched off`, () => {
      this.#hosts.power.keepsOff.add(node);
      return this.#hosts.powerOff(this.#hosts.machine(node));
    });
  }

  boot(node: string): void {
    this.#enqueue(`${node} is switched on`, () => {
      this.#hosts.power.keepsOff.delete(node);
      return this.#hosts.boot(this.#hosts.machine(node));
    });
  }

  setForwarding(node: string, forwards: boolean): void {
    this.#enqueue(`the port of ${node} ${forwards ? 'forwards' : 'does not forward'}`, () =>
      this.#isolate(node, !forwards),
    );
  }

  setPaused(node: string, isPaused: boolean): void {
    const host = this.#hosts.machine(node);
    this.#enqueue(`${node} ${isPaused ? 'pauses' : 'resumes'}`, async () => {
      if (isPaused && host.poweredOn) freeze(host.pid);
      // The kernel would reply for a host whose processes are stopped.
      await this.#isolate(node, isPaused);
      if (!isPaused && host.poweredOn) freeze(host.pid, 'SIGCONT');
    });
  }

  #execute(via: string, command: Command): Promise<unknown> {
    const hosts = this.#hosts;
    const holdfast = (words: string) => hosts.holdfast(via, words);
    switch (command.kind) {
      case 'add':
        return hosts.load(via, statementsOf(command.services, VIRTUAL_IP));
      case 'make-exclusive':
        return hosts.load(via, primitiveOf({ id: command.service, guarantee: 'exclusivity' }, VIRTUAL_IP));
      case 'delete':
        return holdfast(`configure delete ${command.service}-at ${command.service} --yes`);
      case 'standby':
      case 'online':
        return holdfast(`node ${command.kind} ${command.node} --yes`);
      case 'drain':
        return hosts.machine(command.node).script(HOLD_DRAIN);
      case 'clear-drain':
        return holdfast('node drain --clear');
      case 'confirm':
        return holdfast(`node confirm ${command.node} --powered-off --reason off --yes`);
      case 'remove':
        return holdfast(`cluster remove ${command.node} --within 30s`);
      case 'cleanup':
        return holdfast('resource cleanup --yes');
      case 'recover':
        return holdfast(`cluster recover --survivor ${via} --reason lost --yes`);
    }
  }

  #isolate(node: string, isIsolated: boolean): Promise<void> {
    if (isIsolated) this.#isolated.add(node);
    else this.#isolated.delete(node);
    return this.#rewire();
  }

  /** Replaces the switch's rules in one transaction. They name ports, and so also apply to those of a later boot. */
  async #rewire(): Promise<void> {
    this.#hosts.wireDevices((from, target) => !this.#isolated.has(from) && target !== this.#deadDevice);
    const matches = [...this.#dropped, ...[...this.#isolated].flatMap((node) => bothWays(`"${node}-*"`))];
    const rules = matches.map((match) => `${match} drop;`).join(' ');
    const chains = ['forward', 'input'].map(
      (hook) => `chain ${hook} { type filter hook ${hook} priority 0; ${rules} };`,
    );
    await this.#hosts.network.run('nft', `flush ruleset; table bridge fault { ${chains.join(' ')} }`);
  }

  #enqueue(text: string, action: () => unknown): void {
    this.#queue = this.#queue.then(() => {
      this.#note(text);
      return action();
    });
    // The next wait throws the error.
    this.#queue.catch(() => undefined);
  }

  #report(happening: Happening): void {
    this.#note(Object.values(happening).join(' '));
    this.#listener(happening);
  }

  #note(text: string): void {
    this.trace.push(`${new Date().toISOString().slice(11, 23)} ${text}`);
  }
}

/** Returns a failed command's output, without the command that entered the host. */
function messageOf(error: unknown): string {
  return String(error)
    .replace(/^Error: nsenter .*? < \/dev\/null: /s, '')
    .trim();
}
