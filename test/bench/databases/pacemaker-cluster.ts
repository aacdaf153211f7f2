import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { StatusReport } from '../../../packages/libraries/client/src/index.ts';
import { DatabaseCluster } from '../../cluster/databases/fixtures/database-cluster.ts';
import type { ReplicatedDatabase } from '../../cluster/databases/fixtures/replicated-database.ts';
import { Machine } from '../../harness/namespaces/machine.ts';
import { NamespaceCluster } from '../../harness/namespaces/namespace-cluster.ts';
import {
  installPacemaker,
  mountPacemaker,
  START_COROSYNC,
  START_PACEMAKER,
} from '../../harness/products/pacemaker-host.ts';
import { cibOf, corosyncConf, GENEROUS_COROSYNC } from '../../harness/products/pacemaker-machines.ts';
import { addressOf } from '../../harness/rack/switch.ts';
import { until } from '../../harness/timing.ts';

/** The cluster commands that the database fixtures call. They are linked to where Holdfast installs them. */
const COMMANDS = ['crm_attribute', 'crm_resource'];
/**
 * A wrapper for `crm_attribute`. After `-p`, Pacemaker 2.1.5 parses `-INFINITY` as options, so the `pgsql` agent, which
 * passes that value, would never start.
 */
const ATTRIBUTE_PROGRAM = `#!/bin/sh
before=
for word do
  shift
  case $before in -v) set -- "$@" "--update=$word" ;; *) [ "$word" = -v ] || set -- "$@" "$word" ;; esac
  before=$word
done
exec /run/unchanged/crm_attribute "$@"
`;

/** A host that runs Corosync and Pacemaker instead of the Holdfast daemon. */
class PacemakerMachine extends Machine {
  get #state(): string {
    return join(this.options.directory, 'state');
  }

  /** Writes the files that an installation would have. */
  async install(corosync: string, cib: string): Promise<void> {
    mkdirSync(join(this.#state, 'commands'), { recursive: true });
    for (const name of COMMANDS) symlinkSync(join('/usr/sbin', name), join(this.#state, 'commands', name));
    mkdirSync(join(this.#state, 'programs'));
    writeFileSync(join(this.#state, 'programs/crm_attribute'), ATTRIBUTE_PROGRAM, { mode: 0o755 });
    await installPacemaker(this, corosync, cib);
  }

  override startDaemon(): void {
    // The commands fail if the host loses power meanwhile.
    this.#start().catch(() => undefined);
  }

  async #start(): Promise<void> {
    await this.exec('install', '-D', '/usr/sbin/crm_attribute', '/run/unchanged/crm_attribute');
    await mountPacemaker(this, [join(this.#state, 'programs')]);
    await this.script(`${START_COROSYNC}\n${START_PACEMAKER}`, this.#state);
  }

  override daemonRuns(): boolean {
    return this.poweredOn;
  }

  /** Translates the commands that the database fixtures use. */
  override holdfast(command: string): Promise<string> {
    if (/^(configure show|resource clear )/.test(command)) return this.exec('crm', ...command.split(' '));
    const [, state, name = ''] = command.match(/^node (standby|online) (\S+)$/) ?? [];
    if (state === undefined) throw new Error(`Pacemaker is not told "${command}"`);
    return this.exec('crm_standby', '--node', name, '--update', state === 'standby' ? 'on' : 'off');
  }
}

/** The test cluster with Pacemaker on its hosts and the same network, fence device, disks and clients. */
class PacemakerCluster extends NamespaceCluster {
  readonly #tokenMs: number;

  constructor(tokenMs: number) {
    super();
    this.#tokenMs = tokenMs;
  }

  override async open(count: number): Promise<void> {
    await this.network.start(join(this.directory, 'switch'));
    await this.power.listen(join(this.directory, 'power.sock'));
    const names = Array.from({ length: count }, (_, at) => `${addressOf('link0', at + 1)} m${at + 1}\n`);
    const hosts = join(this.directory, 'hosts');
    writeFileSync(hosts, `127.0.0.1 localhost\n${names.join('')}`);
    const corosync = corosyncConf(count, {
      ...GENEROUS_COROSYNC,
      totem: { ...GENEROUS_COROSYNC.totem, token: this.#tokenMs },
      logging: { to_syslog: 'no', to_stderr: 'yes' },
    });
    for (let index = 1; index <= count; index++) {
      const machine = new PacemakerMachine({
        name: `m${index}`,
        directory: join(this.directory, `m${index}`),
        addresses: [addressOf('link0', index), addressOf('link1', index)],
        root: '/',
        fenceAgents: join(import.meta.dirname, '../../harness/fence-agents'),
        hosts,
      });
      this.machines.push(machine);
      await machine.powerOn();
      await machine.install(corosync, cibOf(count, '', ''));
      await this.network.connect(machine, index);
      machine.startDaemon();
    }
    await until('three members', 120_000, async () => {
      const text = await this.#execOnAnyNode('crm_mon', '-1', '--output-as=xml');
      return text.match(/<node name="\S+" id="\d+" online="true"/g)?.length === count;
    });
  }

  override async configure(text: string): Promise<void> {
    const file = join(this.directory, 'change.crm');
    writeFileSync(file, text);
    await this.#execOnAnyNode('crm', '-F', 'configure', 'load', 'update', file);
  }

  /** Returns the part of the status that the database fixtures read. */
  override async status(): Promise<StatusReport> {
    const [text, idle] = await Promise.all([
      this.#execOnAnyNode('crm_mon', '-1', '--output-as=xml', '--inactive'),
      this.#isIdle(),
    ]);
    const instances = [
      ...text.matchAll(/<resource id="([^":]+)[^>]* role="(\w+)"[^>]*?(?:\/>|>(.*?)<\/resource>)/gs),
    ]
      .map(([, id = '', role = '', inner = '']) => ({
        id,
        role,
        node: /<node name="([^"]+)"/.exec(inner)?.[1],
      }))
      .filter((each) => each.node !== undefined);
    const resources = [...new Set(instances.map(({ id }) => id))].map((id) => {
      const own = instances.filter((each) => each.id === id);
      return { id, nodes: own.map(({ node }) => node), copies: own };
    });
    return { resources, transition: { state: idle ? 'idle' : 'running' } } as unknown as StatusReport;
  }

  override logs(): string {
    return this.machines.map(({ options }) => join(options.directory, 'state')).join('\n');
  }

  async #isIdle(): Promise<boolean> {
    const [, controller = ''] = /: (\S+)\s*$/.exec(await this.#execOnAnyNode('crmadmin', '-D')) ?? [];
    return (await this.#execOnAnyNode('crmadmin', '-S', controller)).includes('S_IDLE');
  }

  /** Runs a command on the first host on which it succeeds. */
  async #execOnAnyNode(command: string, ...args: string[]): Promise<string> {
    let last: unknown;
    for (const machine of this.machines.filter(({ poweredOn }) => poweredOn))
      try {
        return await machine.exec(command, ...args);
      } catch (error) {
        last = error;
      }
    throw last ?? new Error('no machine is powered on');
  }
}

/** A replicated database on three nodes under Pacemaker. */
export class PacemakerDatabaseCluster extends DatabaseCluster {
  declare readonly cluster: PacemakerCluster;

  constructor(database: ReplicatedDatabase, tokenMs: number) {
    super(database);
    // The base class's cluster is never opened, so remove its directory.
    rmSync(this.cluster.directory, { recursive: true });
    this.cluster = new PacemakerCluster(tokenMs);
  }
}
