/**
 * Kills the primary of a replicated database, and then its node, while clients write, and prints the time without
 * writes. Holdfast and Pacemaker get the same unmodified agent, configuration, hosts and clients. Both clusters run
 * throughout, and the kills alternate between them.
 *
 *   node --conditions=source test/bench/databases/measure-databases.ts
 *     [--database postgres,mariadb] [--side holdfast,pacemaker] [--kills 5]
 */
import { loadavg } from 'node:os';
import { parseArgs } from 'node:util';
import { DatabaseCluster } from '../../cluster/databases/fixtures/database-cluster.ts';
import { mariadb } from '../../cluster/databases/fixtures/mariadb.ts';
import { postgres } from '../../cluster/databases/fixtures/postgres.ts';
import type { ReplicatedDatabase } from '../../cluster/databases/fixtures/replicated-database.ts';
import { PacemakerDatabaseCluster } from './pacemaker-cluster.ts';

/** Both clusters declare a node lost after one second without heartbeats, which is Holdfast's default. */
const DETECTION_MS = 1000;
const DATABASES = { postgres, mariadb };
const SIDES = {
  holdfast: (database: ReplicatedDatabase) => new DatabaseCluster(database),
  pacemaker: (database: ReplicatedDatabase) => new PacemakerDatabaseCluster(database, DETECTION_MS),
};
const VICTIMS = ['server', 'machine'] as const;

const { values } = parseArgs({
  options: {
    database: { type: 'string', default: Object.keys(DATABASES).join() },
    side: { type: 'string', default: Object.keys(SIDES).join() },
    kills: { type: 'string', default: '5' },
  },
});

/** Returns the entries that a comma-separated option names. */
function chosen<T>(all: Readonly<Record<string, T>>, option: string): [string, T][] {
  return option.split(',').map((name) => {
    const found = all[name];
    if (found === undefined) throw new Error(`"${name}" is none of ${Object.keys(all).join(', ')}`);
    return [name, found];
  });
}

function seconds(all: readonly number[]): string {
  const sorted = all.toSorted((a, b) => a - b).map((each) => (each / 1000).toFixed(1));
  return `${sorted[Math.floor((sorted.length - 1) / 2)]} s (${sorted[0]} to ${sorted.at(-1)})`;
}

/** One cluster manager with a database, and its results: the outages by kind of failure and the lost writes. */
class MeasuredSide {
  readonly #name: string;
  readonly #databases: DatabaseCluster;
  readonly #awayMs = { server: [] as number[], machine: [] as number[] };
  readonly #loads: number[] = [];
  #lost = 0;
  /** True after the first error, which leaves the hosts in an unknown state. */
  #hasFailed = false;

  constructor(name: string, databases: DatabaseCluster) {
    this.#name = name;
    this.#databases = databases;
  }

  open(): Promise<void> {
    return this.#attempt(() => this.#databases.open());
  }

  close(): Promise<void> {
    return this.#databases.close();
  }

  kill(victim: (typeof VICTIMS)[number]): Promise<void> {
    return this.#attempt(async () => {
      const databases = this.#databases;
      const { cluster } = databases;
      let where = '';
      const view = await databases.underWriteLoad((promoted) => {
        where = promoted;
        return victim === 'server'
          ? databases.killServer(promoted)
          : cluster.powerOff(cluster.machine(promoted));
      });
      const load = loadavg()[0] ?? 0;
      this.#lost += view.lost.length;
      this.#awayMs[victim].push(view.awayMs);
      this.#loads.push(load);
      const away = `${(view.awayMs / 1000).toFixed(1)} s without writes`;
      console.log(`${this.#name}: ${victim} of ${where} killed, ${away}, load ${load.toFixed(0)}`);
      await databases.repair(where);
      await databases.ready();
    });
  }

  row(): string {
    const cells = VICTIMS.map((victim) => this.#awayMs[victim]).map((all) =>
      all.length > 0 ? seconds(all) : '-',
    );
    const loads = `${Math.min(...this.#loads).toFixed(0)} to ${Math.max(...this.#loads).toFixed(0)}`;
    return `| ${[this.#name, ...cells, this.#lost, loads].join(' | ')} |`;
  }

  async #attempt(action: () => Promise<void>): Promise<void> {
    if (this.#hasFailed) return;
    try {
      await action();
    } catch (error) {
      this.#hasFailed = true;
      process.exitCode = 1;
      console.error(`${this.#name}: ${(error as Error).message}\n${this.#databases.cluster.logs(60)}`);
    }
  }
}

const rows: string[] = [];
for (const [name, database] of chosen<ReplicatedDatabase>(DATABASES, values.database)) {
  const sides = chosen(SIDES, values.side).map(
    ([side, clusterFor]) => new MeasuredSide(`${name} on ${side}`, clusterFor(database)),
  );
  try {
    for (const side of sides) await side.open();
    for (let kill = 0; kill < Number(values.kills) * VICTIMS.length; kill++)
      for (const side of sides) await side.kill(VICTIMS[kill % VICTIMS.length] ?? 'server');
  } finally {
    for (const side of sides) await side.close();
  }
  rows.push(...sides.map((side) => side.row()));
}
console.log(
  '| | server killed: without writes | machine killed | lost writes | load |\n|---|---|---|---:|---|',
);
console.log(rows.join('\n'));
