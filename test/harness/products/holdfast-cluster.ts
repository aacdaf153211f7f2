import { readFileSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { writeInitialDefaults } from '../../../packages/libraries/admin/src/index.ts';
import type { StatusReport } from '../../../packages/libraries/client/src/index.ts';
import { loadConfiguration } from '../../../packages/programs/lab/src/load-configuration.ts';
import type { Machine } from '../namespaces/machine.ts';
import { FENCE_AGENTS, HOLDFAST } from '../paths.ts';
import { bmcParameters, FENCE_IPMILAN } from '../rack/bmc.ts';
import { VIRTUAL_IP } from '../rack/rack.ts';
import { WatchdogDevice } from '../rack/watchdog-device.ts';
import { SHIPPED_TIMING, until } from '../timing.ts';
import { dummyIds, ResourceCluster, type Setup } from './product-cluster.ts';

const ADDRESS = `params ip=${VIRTUAL_IP} cidr_netmask=24 op monitor interval=10s`;
const VIRTUAL_IPS = {
  IPaddr2: `primitive vip ocf:heartbeat:IPaddr2 ${ADDRESS} timeout=20s \
op start timeout=20s interval=0 op stop timeout=20s interval=0`,
  vip: `primitive vip ocf:holdfast:vip ${ADDRESS}`,
  none: '',
};

/** A line of a daemon's log. `time` is in epoch milliseconds. */
type LogRecord = { readonly time: number; readonly event?: string } & Readonly<Record<string, unknown>>;

function dummies(ids: readonly string[], interval = '10s'): string[] {
  return ids.map((id) => `primitive ${id} ocf:pacemaker:Dummy op monitor interval=${interval} timeout=20s`);
}

function assignments(values: object): string {
  return Object.entries(values)
    .map((pair) => pair.join('='))
    .join(' ');
}

/** Holdfast with five heartbeats per detection timeout. */
export class HoldfastCluster extends ResourceCluster {
  readonly #watchdogs = new Map<Machine, WatchdogDevice>();
  #preferred: Machine | undefined;

  constructor(setup: Setup) {
    const agent = setup.fencing === 'ipmi' ? FENCE_IPMILAN : setup.holdfast?.fenceAgent;
    const { detectionMs } = setup;
    super(setup, {
      fenceAgents: agent ? dirname(agent) : FENCE_AGENTS,
      settings: {
        ...(detectionMs && { detectionTimeoutMs: detectionMs, heartbeatIntervalMs: detectionMs / 5 }),
        ...(setup.holdfast?.keepsTolerance && { silenceToleranceMs: SHIPPED_TIMING.silenceToleranceMs }),
        ...(setup.holdfast?.watchdogs && { watchdog: WatchdogDevice.path }),
        ...setup.holdfast?.settings,
      },
    });
  }

  status(): Promise<StatusReport> {
    return this.firstRunning.client.status({ timeoutMs: 10_000 });
  }

  /** Returns the log records of one event from these nodes, the oldest first. */
  records(event: string, sinceMs: number, nodes: Iterable<Machine> = this.machines): LogRecord[] {
    return [...nodes]
      .flatMap(({ logFile }) => readFileSync(logFile, 'utf8').split('\n'))
      .filter((line) => line.includes(`"${event}"`) && line.endsWith('}'))
      .map((line) => JSON.parse(line) as LogRecord)
      .filter((record) => record.event === event && record.time >= sinceMs)
      .sort((a, b) => a.time - b.time);
  }

  override async launch(node: Machine): Promise<void> {
    node.startDaemon(node.installed, this.wrapper(node));
  }

  override async stop(node: Machine): Promise<void> {
    await node.holdfast('cluster stop', 100_000);
    await until(`the daemon of ${node.name} to exit`, 60_000, () => !node.daemonRuns());
  }

  override killDaemon(node: Machine): Promise<void> {
    return node.signalDaemon('KILL');
  }

  override write({ client }: Machine, value: string): Promise<unknown> {
    const defaults = { id: 'bench', rules: [], pairs: [{ id: 'bench-v', name: 'bench-value', value }] };
    const operations = [{ kind: 'put', entity: { kind: 'resource-defaults', value: defaults } }];
    return client.change({ change: { operations } }, { timeoutMs: 20_000 });
  }

  override addDummies(ids: readonly string[], monitorInterval?: string): Promise<void> {
    return this.#load(dummies(ids, monitorInterval));
  }

  override async removeDummies(ids: readonly string[]): Promise<void> {
    const operations = ids.map((id) => ({ kind: 'delete', entityKind: 'resource', id }));
    await this.firstRunning.client.change({ change: { operations } }, { timeoutMs: 60_000 });
  }

  override runTools(node: Machine, script: string): Promise<string> {
    const commands = join(node.options.directory, 'state/commands');
    return node.script(`export PATH=${commands}:$PATH HOLDFAST_SOCKET=${node.socket}\n${script}`);
  }

  override statusCommand(node: Machine): string {
    return `HOLDFAST_SOCKET=${node.socket} ${HOLDFAST} status`;
  }

  override async close(): Promise<void> {
    await super.close();
    for (const device of this.#watchdogs.values()) device.stop();
  }

  protected override async prepare(node: Machine): Promise<void> {
    if (!this.setup.holdfast?.watchdogs) return;
    const device = new WatchdogDevice(node, () => this.reset(node));
    this.#watchdogs.set(node, device);
    await device.install();
    await device.makeAdjustable();
  }

  protected override async switchOff(node: Machine): Promise<void> {
    this.#watchdogs.get(node)?.stop();
    await super.switchOff(node);
  }

  protected override async form(): Promise<void> {
    const { nodes, holdfast: { voters = nodes } = {} } = this.setup;
    const { client } = this.firstRunning;
    for (const [at, node] of this.machines.entries()) {
      await node.awaitDaemon();
      if (at === 0) await client.init({ clusterName: 'bench' });
      else {
        const request = { name: node.name, ...(voters < nodes && { voter: at < voters }) };
        const { token } = await until('a token', 60_000, () => client.token(request));
        await until(`${node.name} to join`, 120_000, () => node.client.join(token));
      }
    }
    await this.settled();
    if (!this.setup.detectionMs) await writeInitialDefaults(client);
    await this.#load(this.#configuration());
    await this.awaitWatchdogs();
  }

  protected async awaitWatchdogs(): Promise<void> {
    await until('armed watchdogs', 60_000, () =>
      [...this.#watchdogs.values()].every(({ isArmed }) => isArmed),
    );
  }

  protected override async idleLeader(mayLackNodes = false): Promise<Machine | undefined> {
    const { nodes, leader, transition } = await this.status();
    const online = nodes.filter(({ state }) => state === 'online');
    const voters = this.setup.holdfast?.voters ?? this.setup.nodes;
    const isWhole =
      online.length === this.setup.nodes && online.filter(({ voter }) => voter).length === voters;
    const isBusy = transition?.state === 'computing' || transition?.state === 'running';
    return leader && (isWhole || mayLackNodes) && !isBusy ? this.machine(leader) : undefined;
  }

  protected override async prefer(node: Machine): Promise<void> {
    // The command would simulate the change, and take CPU time from other clusters.
    const location = `location prefer-vip /^vip/ 100: ${node.name}`;
    if (this.#preferred !== node) await loadConfiguration(this.firstRunning.client, location, 'prefer');
    this.#preferred = node;
  }

  #configuration(): string[] {
    const { fencing, unthrottled, vip, moreAddresses = [], holdfast } = this.setup;
    const properties = {
      'fencing-enabled': Boolean(fencing || holdfast?.watchdogs),
      ...(holdfast?.watchdogs && { 'fencing-watchdog-timeout': `${WatchdogDevice.timeoutMs / 1000}s` }),
      ...(unthrottled && { 'node-action-limit': 100 }),
      ...holdfast?.properties,
    };
    const more = moreAddresses.map((ip, at) =>
      VIRTUAL_IPS[vip].replace(' vip ', ` vip${at + 1} `).replace(VIRTUAL_IP, ip),
    );
    const resources = [VIRTUAL_IPS[vip], ...more, ...dummies(dummyIds(this.setup.dummies))];
    return [`property ${assignments(properties)}`, ...resources, ...(fencing ? this.#fenceDevices() : [])];
  }

  #fenceDevices(): string[] {
    const { fencing, holdfast } = this.setup;
    if (fencing === 'ipmi')
      return this.machines.map(({ name }, at) => {
        const parameters = assignments({ pcmk_host_list: name, ...bmcParameters(at + 1) });
        return `primitive fence-${name} stonith:fence_ipmilan params ${parameters} op monitor interval=60s timeout=20s`;
      });
    const device = `primitive fence stonith:${basename(holdfast?.fenceAgent ?? 'fence_rack')} meta provides=power \
params socket="${this.powerSocket}" pcmk_host_list="${this.machines.map(({ name }) => name).join(' ')}" \
pcmk_host_check=static-list ${holdfast?.deviceAddress ? `ip=${holdfast.deviceAddress} ` : ''}op monitor interval=60s timeout=20s`;
    return [device];
  }

  async #load(statements: readonly string[]): Promise<void> {
    const file = join(this.directory, 'change.crm');
    writeFileSync(file, `${statements.join('\n')}\n`);
    await this.firstRunning.holdfast(`configure load ${file}`, 120_000);
  }
}
