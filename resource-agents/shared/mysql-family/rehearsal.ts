import { AgentError, type replication } from '@holdfast/agent-sdk';
import { diskFullReason } from '../database/disk-space.ts';
import { directoryFacts, obstaclesTo, type RehearsalFacts, rebuildProblem } from '../database/rehearsal.ts';
import { versionNotes } from '../database/tested-versions.ts';
import type { Addresses } from './addresses.ts';
import { findProgram, identityOf, isInstalled } from './data-directory.ts';
import type { Context, SqlClient } from './flavor.ts';
import { optionValue } from './pending-restart.ts';
import { userProblem } from './replication-user.ts';
import { undecidedEvents } from './scheduled-events.ts';
import { readVerbatimOptions } from './server.ts';
import { Sql, TooManyConnectionsError } from './sql.ts';
import { outsideFilesProblem, volumesOf } from './volumes.ts';

/** Binary logs, relay logs and temporary tablespaces. */
const NOT_COPIED = /\.\d{6,}$|^ibtmp|^#innodb_temp$/;
/** The rollback of a transaction with more changed rows takes a good part of a demotion's timeout. */
const LARGE_ROWS = 1_000_000;
const LOGIN_MS = 4000;
const LARGEST = 'select coalesce(max(trx_rows_modified), 0) as changed from information_schema.innodb_trx';

/** Returns what a rebuild needs of this host. The server need not run. */
export async function hostFacts(context: Context): Promise<RehearsalFacts> {
  const { flavor, parameters } = context;
  const { programs, seriesOf } = flavor.seeding;
  const { obstacles = [], ...sizes } = await directoryFacts(context, parameters.datadir, NOT_COPIED);
  const missing = [[flavor.server], ...programs].filter(
    (names) => !names.some((name) => isInstalled(context, name)),
  );
  const reasons = missing.map((names) => `${names.join(' or ')} is missing: install it`);
  const layout = await readVerbatimOptions(context).then(
    (options) => outsideFilesProblem(context, (name) => optionValue(context, options, name)),
    (error: Error) => `its configuration cannot be read: ${error.message}`,
  );
  // After a package upgrade, a rebuild would use the installed program and not the one that runs.
  const series = seriesOf && missing.length === 0 && seriesOf(await installedVersion(context));
  return {
    ...sizes,
    ...(series && { series }),
    obstacles: [...obstacles, ...obstaclesTo('rebuild', ...reasons, layout)],
  };
}

/** Adds what a promotion and a copy need of the running server. A check that fails is an obstacle itself. */
export async function serverFacts(
  context: Context,
  sql: SqlClient,
  isPrimary: boolean,
): Promise<RehearsalFacts> {
  const host = await hostFacts(context);
  const step = isPrimary ? 'copy' : 'promotion';
  try {
    // A promotion frees the connections, and a primary must be able to switch over without them.
    const user = await userProblem(context, sql).catch((error) => {
      if (!(error instanceof TooManyConnectionsError)) throw error;
      return undefined;
    });
    const own = isPrimary ? await primaryFacts(context, sql) : {};
    const obstacles = [...(host.obstacles ?? []), ...obstaclesTo(step, user), ...(own.obstacles ?? [])];
    return { ...host, ...own, obstacles };
  } catch (error) {
    if (!(error instanceof AgentError)) throw error;
    const unverified = obstaclesTo(step, `the server could not be examined: ${error.message}`);
    return { ...host, obstacles: [...(host.obstacles ?? []), ...unverified] };
  }
}

async function primaryFacts(context: Context, sql: SqlClient): Promise<RehearsalFacts> {
  const { seeding } = context.flavor;
  const { changed, version = '' } = await sql.query(`${LARGEST}; select version() as version`);
  const large = `a transaction has changed ${changed} rows: wait for its end`;
  const uncopied = await seeding.copyProblem(context, sql);
  return {
    warnings: await undecidedEvents(sql),
    ...(seeding.seriesOf && { series: seeding.seriesOf(version) }),
    obstacles: [
      ...obstaclesTo('copy', uncopied),
      ...obstaclesTo('switchover', Number(changed) > LARGE_ROWS ? large : undefined),
    ],
  };
}

/** Logs in to other instances as replication would, and returns those that do not let this node in. */
export async function findRefusals(
  context: Context,
  addresses: Addresses,
  nodes: readonly string[],
): Promise<RehearsalFacts> {
  const results = await Promise.all(
    nodes.map(async (node) => {
      const address = await addresses.of(node);
      if (address === undefined) return [{ node, reason: 'it has not published its address' }];
      return new Sql(context, address).query('select 1 as one', LOGIN_MS).then(
        () => [],
        // A promotion frees the connections.
        (error: Error) => (error instanceof TooManyConnectionsError ? [] : [{ node, reason: error.message }]),
      );
    }),
  );
  return results.flat().length > 0 ? { refusedBy: results.flat() } : {};
}

/** Returns why this node's data could not be replaced now. Asks the primary itself, whose report may be minutes old. */
export async function findRebuildProblem(
  context: Context,
  source: string,
  reports: readonly replication.CopyReport[],
): Promise<string | undefined> {
  return (
    diskFullReason(...volumesOf(context)) ??
    rebuildProblem(context.nodeName ?? '', await hostFacts(context), reports) ??
    context.flavor.seeding
      .copyProblem(context, new Sql(context, source))
      .catch((error: Error) => error.message)
  );
}

/** Says so if the installed server has an untested version. A missing server is an obstacle of `hostFacts`. */
export async function serverNotes(context: Context): Promise<string[]> {
  const { name, server } = context.flavor;
  if (!isInstalled(context, server)) return [];
  return versionNotes(name === 'mysql' ? 'MySQL' : 'MariaDB', await installedVersion(context));
}

async function installedVersion(context: Context): Promise<string> {
  const { stdout } = await context.run(
    findProgram(context, context.flavor.server),
    ['--no-defaults', '--version'],
    { ...(await identityOf(context)), cwd: '/' },
  );
  return / Ver (\S+)/.exec(stdout)?.[1] ?? 'unknown';
}
