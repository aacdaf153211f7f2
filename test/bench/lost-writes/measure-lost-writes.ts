/**
 * Repeatedly kills the primary of a replicated database while clients write, alternating between its server and its
 * node. Prints the time without writes for each kill, the acknowledged writes that were lost, and any time at which two
 * servers were writable.
 *
 *   node --conditions=source test/bench/lost-writes/measure-lost-writes.ts
 *     [--database postgres|own-postgres|mariadb|own-mariadb] [--kills 20]
 */
import { parseArgs } from 'node:util';
import { DatabaseCluster } from '../../cluster/databases/fixtures/database-cluster.ts';
import { holdfastMariadb } from '../../cluster/databases/fixtures/holdfast-mariadb.ts';
import { holdfastPostgres } from '../../cluster/databases/fixtures/holdfast-postgres.ts';
import { mariadb } from '../../cluster/databases/fixtures/mariadb.ts';
import { postgres } from '../../cluster/databases/fixtures/postgres.ts';
import { WriteObserver } from '../../cluster/databases/fixtures/write-observer.ts';

/** The `own-` entries use Holdfast's agents, and the others use Debian's unmodified ones. */
const DATABASES = { postgres, 'own-postgres': holdfastPostgres, mariadb, 'own-mariadb': holdfastMariadb };
const { values } = parseArgs({
  options: {
    database: { type: 'string', default: 'postgres' },
    kills: { type: 'string', default: '20' },
  },
});
const database = DATABASES[values.database as keyof typeof DATABASES];
if (!database) throw new Error(`--database is ${Object.keys(DATABASES).join(' or ')}`);

const databases = new DatabaseCluster(database);
const { cluster } = databases;
const awayMs = { server: [] as number[], machine: [] as number[] };
let acknowledged = 0;
let lost = 0;
let observer: WriteObserver | undefined;
try {
  await databases.open();
  observer = new WriteObserver(cluster.machines, database);
  for (let kill = 1; kill <= Number(values.kills); kill++) {
    const victim = kill % 2 === 1 ? 'server' : 'machine';
    let where = '';
    const view = await databases.underWriteLoad((promoted) => {
      where = promoted;
      return victim === 'server'
        ? databases.killServer(promoted)
        : cluster.powerOff(cluster.machine(promoted));
    });
    acknowledged += view.promised;
    lost += view.lost.length;
    awayMs[victim].push(view.awayMs);
    console.log(
      `${kill}. ${victim} of ${where}: ${view.promised} writes acknowledged, ${view.lost.length} lost, ` +
        `nobody could write for ${(view.awayMs / 1000).toFixed(1)} s`,
    );
    await databases.repair(where);
  }
  const overlaps = observer.overlaps();
  for (const [victim, all] of Object.entries(awayMs)) {
    const sorted = all.toSorted((a, b) => a - b);
    const seconds = (part: number) =>
      ((sorted[Math.floor(part * (sorted.length - 1))] ?? 0) / 1000).toFixed(1);
    console.log(
      `${victim} killed ${all.length} times: without writes ${seconds(0.5)} s (median), ${seconds(1)} s (longest)`,
    );
  }
  console.log(
    `${acknowledged} writes acknowledged, ${lost} lost; two writable servers: ${overlaps.join(', ') || 'never'}`,
  );
  if (lost > 0 || overlaps.length > 0) process.exitCode = 1;
} catch (error) {
  console.error(cluster.logs(100));
  throw error;
} finally {
  observer?.stop();
  await databases.close();
}
