import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { Machine } from '../../harness/namespaces/machine.ts';
import { HOLDFAST, ROOT } from '../../harness/paths.ts';
import { HoldfastCluster } from '../../harness/products/holdfast-cluster.ts';
import { StateDisk } from '../../harness/rack/state-disk.ts';
import { buildSteppedClock } from '../../harness/rack/stepped-clock.ts';
import { addressOf, CLIENT_ADDRESS } from '../../harness/rack/switch.ts';
import { WatchdogDevice } from '../../harness/rack/watchdog-device.ts';
import { pause } from '../../harness/timing.ts';
import { type Cell, type Layout, layoutOf, SETUPS } from '../../recovery/table.ts';

/** With its socket in /run, as on an installed host, a daemon keeps the files of its agents off the state disk. */
const SOCKET = '/run/holdfast/holdfast.sock';
/** The command line in a shell on a host. */
export const COMMAND_LINE = `HOLDFAST_SOCKET=${SOCKET} ${HOLDFAST}`;

const STORE_PORT = 9000;
const POWER_MS = 1000;
const BOOT_MS = 5000;
/** A new node may break a tie, and a watchdog has its final timeout, shortly after the cluster is idle. */
const WARM_UP_MS = 3000;
const UNIT_PID_FILE = '/run/unit.pid';

/** Does what holdfastd.service does: it passes SIGTERM on, and restarts a daemon that has failed. */
const UNIT = `
trap 'stopping=yes; kill $daemon' TERM
echo $$ > ${UNIT_PID_FILE}
until [ -n "$stopping" ]; do
  "$@" & daemon=$!
  wait $daemon; code=$?
  while kill -0 $daemon 2> /dev/null; do wait $daemon; done
  case $code in 0 | 65 | 78 | 108) break ;; esac
  sleep 1
done
rm ${UNIT_PID_FILE}`;

/** The hosts of a cell of the recovery table, with the equipment that its setup and its condition need. */
export class TableHosts extends HoldfastCluster {
  readonly layout: Layout;
  /** The state disk of the affected node. It is mounted only if the condition concerns it. */
  readonly stateDisk: StateDisk;
  /** Called when a host that was running has lost power. */
  onPowerLoss: (node: Machine) => void = () => undefined;
  readonly #cell: Cell;
  #store: ChildProcess | undefined;

  constructor(cell: Cell) {
    const layout = layoutOf(cell);
    const { fencing } = SETUPS[cell.setup];
    // The harness would shorten the stop timeout.
    const settings = { socket: SOCKET, stopTimeoutMs: undefined };
    super({
      nodes: layout.nodes.length,
      namePrefix: 'n',
      vip: 'none',
      dummies: 0,
      fencing: fencing === 'devices',
      holdfast: { watchdogs: fencing === 'watchdogs', settings },
    });
    this.#cell = cell;
    this.layout = layout;
    this.stateDisk = new StateDisk(this.machine(layout.affected));
    this.power.delayMs = POWER_MS;
    this.power.keepsOff.clear();
    this.bootMs = BOOT_MS;
  }

  /** Runs `holdfast` on a host. @throws Error with its output if it fails */
  holdfast(node: string, words: string): Promise<string> {
    return this.machine(node).script(`${COMMAND_LINE} ${words} < /dev/null`);
  }

  /** Loads statements in crm syntax through a node. */
  load(node: string, statements: string): Promise<string> {
    writeFileSync(join(this.machine(node).disk, 'change.crm'), `${statements}\n`);
    return this.holdfast(node, 'configure load /srv/change.crm --yes');
  }

  override async launch(node: Machine): Promise<void> {
    const preload = this.#hasOwnClock(node) ? ['env', 'LD_PRELOAD=/srv/stepped_clock.so'] : [];
    node.startDaemon(node.installed, [], ['sh', '-c', UNIT, 'unit', ...preload]);
  }

  /** Returns true if the daemon runs or is about to be restarted. */
  isUnitActive(node: Machine): boolean {
    return this.running.has(node) && node.poweredOn && existsSync(`/proc/${node.pid}/root${UNIT_PID_FILE}`);
  }

  /** Does not wait for the daemon to exit. */
  async stopUnit(node: Machine): Promise<void> {
    if (this.isUnitActive(node)) await node.script(`kill $(cat ${UNIT_PID_FILE})`);
  }

  /** Decides which host reaches the fence device of which node. */
  wireDevices(reaches: (from: string, target: string) => boolean): void {
    for (const from of this.machines) {
      for (const target of this.layout.nodes) {
        const link = join(from.disk, `power-${target}.sock`);
        if (!reaches(from.name, target)) rmSync(link, { force: true });
        else if (!existsSync(link)) symlinkSync(this.powerSocket, link);
      }
    }
  }

  setStoreLatency(latencyMs: number): void {
    this.#store?.stdin?.write(`${latencyMs}\n`);
  }

  /** Steps the wall clock of the affected node's daemon, which has the file mapped. */
  setClockOffset(seconds: number): void {
    const file = join(this.machine(this.layout.affected).disk, 'clock-offset');
    writeFileSync(file, BigInt64Array.of(BigInt(seconds)), { flag: existsSync(file) ? 'r+' : 'w' });
  }

  override async close(): Promise<void> {
    this.#store?.kill();
    try {
      await this.stateDisk.unmount();
    } finally {
      await super.close();
    }
  }

  protected override async install(): Promise<void> {
    const { condition, setup } = this.#cell;
    if (condition === 'read-only-disk' || condition === 'hanging-disk') await this.stateDisk.mount();
    if (!SETUPS[setup].hasObjectStore) return;
    const server = join(ROOT, 'test/harness/rack/object-server.mjs');
    this.#store = this.spawnClient(process.execPath, server, CLIENT_ADDRESS, String(STORE_PORT));
    await once(this.#store.stdout!, 'data');
  }

  protected override async prepare(node: Machine): Promise<void> {
    await super.prepare(node);
    rmSync(node.socket, { force: true });
    symlinkSync(`/proc/${node.pid}/root${SOCKET}`, node.socket);
    const library = join(node.disk, 'stepped_clock.so');
    if (!this.#hasOwnClock(node) || existsSync(library)) return;
    await buildSteppedClock(library, '/srv/clock-offset');
    this.setClockOffset(0);
  }

  protected override async switchOff(node: Machine): Promise<void> {
    const wasRunning = this.running.has(node);
    const ended = super.switchOff(node);
    if (wasRunning) this.onPowerLoss(node);
    await (wasRunning && node.name === this.layout.affected ? this.stateDisk.release(ended) : ended);
  }

  protected override async form(): Promise<void> {
    const { nodes, witness } = this.layout;
    const [first = '', ...others] = nodes;
    for (const node of this.machines) await node.awaitDaemon();
    await this.holdfast(first, 'cluster init --name table --machines 0');
    for (const node of others) {
      const printed = await this.holdfast(first, `cluster token${node === witness ? ' --witness' : ''}`);
      await this.holdfast(node, `cluster join ${printed.trim().split(' ').at(-1)}`);
    }
    await this.settled();
    this.wireDevices(() => true);
    await this.load(first, this.#statements().join('\n'));
    await this.awaitWatchdogs();
    if (this.#store) {
      writeFileSync(join(this.machine(first).disk, 'key'), 'ID SECRET\n');
      const store = `http://${CLIENT_ADDRESS}:${STORE_PORT}/table/ha`;
      await this.holdfast(first, `cluster tiebreaker ${store} --key-file /srv/key`);
    }
    await pause(WARM_UP_MS);
  }

  #statements(): string[] {
    const { fencing, dataNodes } = SETUPS[this.#cell.setup];
    // Nothing is sent to `ip`. It tells one of two nodes on which network to probe the other.
    const device = (node: string, at: number) =>
      `primitive power-${node} stonith:fence_rack meta provides=power params pcmk_host_list=${node} socket=/srv/power-${node}.sock ` +
      `ip=${addressOf('public', 201 + at)} op monitor interval=60s`;
    const watchdog = `property fencing-watchdog-timeout=${WatchdogDevice.timeoutMs}ms`;
    return [
      `property fencing-enabled=${fencing !== 'none'}`,
      ...(fencing === 'watchdogs' ? [watchdog] : []),
      ...(fencing === 'devices' ? this.layout.nodes.slice(0, dataNodes).map(device) : []),
      'rsc_defaults resource-stickiness=1000',
    ];
  }

  #hasOwnClock({ name }: Machine): boolean {
    return this.#cell.condition === 'wrong-clock' && name === this.layout.affected;
  }
}
