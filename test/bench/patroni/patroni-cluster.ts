import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { PROGRAMS, SETTINGS } from '../../cluster/databases/fixtures/postgres.ts';
import { Machine } from '../../harness/namespaces/machine.ts';
import { addressOf, Switch } from '../../harness/rack/switch.ts';
import type { ManagedCluster } from './managed-cluster.ts';

/** The minimum of each setting in Patroni's manual, "Dynamic Configuration Settings". */
const TIMING = { ttl: 20, loop_wait: 1, retry_timeout: 3, primary_start_timeout: 0, synchronous_mode: true };
const INDEXES = [1, 2, 3];
const CONFIGURATION = '/srv/patroni.yml';
/** The directory into which a newer package of Patroni was unpacked. Empty for the installed one. */
const UNPACKED = process.env.HOLDFAST_PATRONI ?? '';
export const patroniCommand = (name: string) =>
  ['env', `PYTHONPATH=${UNPACKED}/usr/lib/python3/dist-packages`, `${UNPACKED}/usr/bin/${name}`] as const;
const START = `
install -d -o postgres /srv/pg /srv/pg/socket
setsid --fork etcd --name "$0" --data-dir /srv/etcd --initial-cluster "$2" \
  --listen-peer-urls "http://$1:2380" --initial-advertise-peer-urls "http://$1:2380" \
  --listen-client-urls "http://$1:2379" --advertise-client-urls "http://$1:2379" >> /srv/etcd.log 2>&1 < /dev/null
cd /srv/pg && setsid --fork setpriv --reuid postgres --regid postgres --init-groups \
  ${patroniCommand('patroni').join(' ')} ${CONFIGURATION} >> /srv/patroni.log 2>&1 < /dev/null`;

/** A row of `patronictl list --format json`. */
interface Member {
  readonly Member: string;
  readonly Role: string;
  readonly State: string;
  readonly TL?: number;
}

/** PostgreSQL under Debian's Patroni, with a member of Debian's etcd on each node. */
export class PatroniCluster implements ManagedCluster {
  readonly name = 'Patroni';
  readonly settings = Object.entries(TIMING)
    .map(([name, value]) => `${name}=${value}`)
    .join(', ');
  readonly network = new Switch();
  readonly #directory = mkdtempSync(join(tmpdir(), 'holdfast-patroni-'));
  readonly nodes = INDEXES.map(
    (index) =>
      new Machine({
        name: `m${index}`,
        directory: join(this.#directory, `m${index}`),
        addresses: [addressOf('link0', index)],
        // No Holdfast daemon runs on these nodes.
        root: '',
        fenceAgents: '',
      }),
  );

  async open(): Promise<void> {
    await this.network.start(join(this.#directory, 'switch'));
    for (const [at, node] of this.nodes.entries()) {
      mkdirSync(node.disk, { recursive: true });
      // JSON is valid YAML.
      writeFileSync(join(node.disk, 'patroni.yml'), JSON.stringify(configurationOf(at + 1), null, 2));
    }
    await Promise.all(this.nodes.map((node) => this.powerOn(node)));
  }

  async close(): Promise<void> {
    for (const node of this.nodes) await node.powerOff();
    this.network.stop();
    if (!process.env.HOLDFAST_KEEP) rmSync(this.#directory, { recursive: true, force: true });
  }

  async readyPrimary(): Promise<Machine | undefined> {
    const members: Member[] = JSON.parse(await patronictl(this.nodes[0]!, 'list', '--format', 'json'));
    const leader = members.find(({ Role }) => Role === 'Leader');
    const current = members.filter(({ State, TL }) => /running|streaming/.test(State) && TL === leader?.TL);
    const isReady = current.length === INDEXES.length && members.some(({ Role }) => Role === 'Sync Standby');
    return isReady ? this.nodes.find(({ name }) => name === leader?.Member) : undefined;
  }

  async powerOff(node: Machine): Promise<void> {
    await this.network.disconnect(node);
    await node.powerOff();
  }

  async powerOn(node: Machine): Promise<void> {
    const index = this.nodes.indexOf(node) + 1;
    await node.powerOn();
    await this.network.connect(node, index);
    const peers = INDEXES.map((each) => `m${each}=http://${addressOf('link0', each)}:2380`);
    await node.script(START, node.name, addressOf('link0', index), peers.join(','));
  }

  async switchover(primary: Machine): Promise<void> {
    await patronictl(primary, 'switchover', '--force');
  }

  /** Asks the REST API for a switchover, which spares the start of `patronictl`. */
  requestSwitchover(primary: Machine, next: Machine): Promise<string> {
    const url = `http://${primary.options.addresses[0]}:8008/switchover`;
    return primary.exec(
      'curl',
      '--noproxy',
      '*',
      '-fsS',
      '-d',
      JSON.stringify({ leader: primary.name, candidate: next.name }),
      url,
    );
  }

  logs(): string {
    const tail = ({ disk }: Machine) =>
      readFileSync(join(disk, 'patroni.log'), 'utf8').split('\n').slice(-40);
    return this.nodes.flatMap((node) => [`--- ${node.name}`, ...tail(node)]).join('\n');
  }
}

function patronictl(node: Machine, ...words: string[]): Promise<string> {
  return node.exec(...patroniCommand('patronictl'), '-c', CONFIGURATION, ...words);
}

function configurationOf(index: number): unknown {
  const address = addressOf('link0', index);
  // Use the same server settings as under Holdfast.
  const parameters = Object.fromEntries(
    [...SETTINGS.matchAll(/^(\w+) = '?(.*?)'?$/gm)].map(([, name, value]) => [name, value]),
  );
  return {
    scope: 'bench',
    name: `m${index}`,
    restapi: { listen: `${address}:8008`, connect_address: `${address}:8008` },
    etcd3: { hosts: INDEXES.map((each) => `${addressOf('link0', each)}:2379`) },
    bootstrap: {
      dcs: { ...TIMING, postgresql: { use_pg_rewind: true, parameters } },
      initdb: [{ auth: 'trust' }],
      pg_hba: ['host all,replication all 10.77.0.0/16 trust'],
    },
    postgresql: {
      listen: '*:5432',
      connect_address: `${address}:5432`,
      data_dir: '/srv/pg/data',
      bin_dir: PROGRAMS,
      pgpass: '/srv/pg/pgpass',
      use_unix_socket: true,
      authentication: { superuser: { username: 'postgres' }, replication: { username: 'replicator' } },
      basebackup: { checkpoint: 'fast' },
    },
    watchdog: { mode: 'off' },
  };
}
