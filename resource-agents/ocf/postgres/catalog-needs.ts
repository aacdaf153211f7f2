import type { Lack } from '../../shared/database/lacks.ts';
import { versionOf } from '../../shared/database/server-programs.ts';
import { findUnloadable, type LibraryFault } from './library-trial.ts';
import type { Context } from './parameters.ts';
import { monitorQuery, queryDatabase, serverErrorIn } from './server-status.ts';

/** Besides those that have failed, a round opens this many databases, so that its cost does not grow with theirs. */
const DATABASES_PER_ROUND = 10;
/** No database of a round is opened after this time. */
const STAGE_MS = 1500;
const QUERY_MS = 2000;
/** Stands for the database of the libraries that the server itself needs. */
const SERVER = '0';
/**
 * These SQLSTATEs say nothing of the host: a lost or refused connection, a database that has just been dropped, a
 * conflict with the replay, a shortage, a lock, a timeout or a shutdown (manual, "PostgreSQL Error Codes").
 */
const INCONCLUSIVE = /^(08|28|3D|40|53|55|57)/;

/** A session in a template would hold up CREATE DATABASE. The limit -2 marks a database that is half dropped. */
const DATABASES = `select coalesce(json_agg(json_build_object('id', oid::text, 'name', datname,
    'isFirstOfLocale', place = 1) order by oid), '[]')
  from (select oid, datname, row_number() over (partition by datcollate, datctype, encoding order by oid) as place
    from pg_database where datallowconn and not datistemplate and datconnlimit <> -2) each`;
const USED_COLLATIONS = "select refobjid from pg_depend where refclassid = 'pg_collation'::regclass";
/** PostgreSQL records the version of a database's default collation from version 15 on. */
const DEFAULT_COLLATION = `union all select datcollversion, pg_database_collation_actual_version(oid)
  from pg_database where datname = current_database()`;

/**
 * Names the libraries of the functions, as pg_upgrade does, and compares two strings in each used collation. Lists this
 * host's versions of the collations for which the data records another.
 */
function needsQuery({ parameters }: Context): string {
  return `select json_build_object(
  'libraries', array(select distinct probin from pg_proc where oid >= 16384 and probin is not null
    and prolang = (select oid from pg_language where lanname = 'c')),
  'collations', (select count(query_to_xml(format('select ''a'' < ''b'' collate %I.%I', nspname, collname), false, true, ''))
    from pg_collation c join pg_namespace n on n.oid = collnamespace where c.oid in (${USED_COLLATIONS})),
  'otherVersions', array(select distinct actual from (
      select collversion, pg_collation_actual_version(oid) from pg_collation where oid in (${USED_COLLATIONS})
      ${Number(versionOf(parameters.pgdata)) >= 15 ? DEFAULT_COLLATION : ''}
    ) each (recorded, actual) where recorded <> actual))`;
}

/** What the last session in a database has found. */
interface Visit {
  /** The number of its round. */
  readonly round: number;
  readonly libraries: readonly string[];
  /** This host's versions of the collations by whose other versions the indexes are sorted. */
  readonly otherVersions?: readonly string[];
  /** Why the database cannot be used. */
  readonly problem?: string;
}

/** What the rounds so far have found. */
export interface CatalogNeeds {
  readonly round: number;
  /** By the OID of the database. */
  readonly visits: Readonly<Record<string, Visit>>;
  readonly unloadable: Readonly<Record<string, LibraryFault>>;
}

interface Database {
  readonly id: string;
  readonly name: string;
  readonly isFirstOfLocale: boolean;
}

/**
 * Opens the databases whose turn it is, and tries the libraries that any database is known to need. @throws AgentError
 * @param suspected the keys of the lacks that any instance has published
 */
export async function examineCatalog(
  context: Context,
  last: CatalogNeeds | undefined,
  { isStandby, suspected }: { readonly isStandby: boolean; readonly suspected: readonly string[] },
): Promise<CatalogNeeds> {
  const round = (last?.round ?? 0) + 1;
  const databases = JSON.parse(await monitorQuery(context, DATABASES)) as Database[];
  const own = ['$libdir/plpgsql', ...(isStandby ? ['$libdir/libpqwalreceiver'] : [])];
  const visits: Record<string, Visit> = { [SERVER]: { round, libraries: own } };
  for (const { id } of databases) if (last?.visits[id]) visits[id] = last.visits[id];
  const oldestFirst = databases.toSorted((a, b) => (visits[a.id]?.round ?? 0) - (visits[b.id]?.round ?? 0));
  const urgent = oldestFirst.filter(
    ({ id, isFirstOfLocale }) =>
      isFirstOfLocale ||
      visits[id]?.problem !== undefined ||
      suspected.some((key) => key.split(' ')[0] === id),
  );
  const due = new Set([
    ...urgent.slice(0, DATABASES_PER_ROUND),
    ...oldestFirst.slice(0, DATABASES_PER_ROUND),
  ]);
  const endMs = performance.now() + STAGE_MS;
  for (const database of due)
    if (performance.now() < endMs)
      visits[database.id] = {
        libraries: [],
        ...((await visit(context, database)) ?? visits[database.id]),
        round,
      };
  const libraries = [...new Set(Object.values(visits).flatMap((each) => each.libraries))];
  return { round, visits, unloadable: await findUnloadable(context, libraries, last?.unloadable ?? {}) };
}

export function catalogLacks({ visits, unloadable }: CatalogNeeds): Lack[] {
  const ofLibrary = (id: string, library: string): Lack[] => {
    const fault = Object.hasOwn(unloadable, library) ? unloadable[library] : undefined;
    if (!fault) return [];
    const key = `${id} ${library}`;
    if (!fault.needsRestart)
      return [
        { key, reason: `${library} does not load (${fault.cause}): install the same packages on all nodes` },
      ];
    const reason = `its programs have been replaced, and ${library} does not load: run holdfast db restart`;
    return [{ key, reason, isCertain: true }];
  };
  // One lack stands for all databases, because an upgrade of the host affects them alike.
  const versions = new Set(Object.values(visits).flatMap(({ otherVersions = [] }) => otherVersions));
  const ofCollations = [...versions].map((version) => ({
    key: `collation ${version}`,
    reason:
      `its collations have version ${version}, but the indexes are sorted by another: use one release of the ` +
      'operating system on all nodes, and if that is new, reindex and refresh the collation versions',
  }));
  const ofDatabases = Object.entries(visits).flatMap(([id, { libraries, problem }]) => [
    ...(problem === undefined ? [] : [{ key: id, reason: problem }]),
    ...libraries.flatMap((each) => ofLibrary(id, each)),
  ]);
  return [...ofDatabases, ...ofCollations];
}

/** Returns undefined if the attempt has shown nothing. */
async function visit(context: Context, { name }: Database): Promise<Omit<Visit, 'round'> | undefined> {
  try {
    const answer = await queryDatabase(context, name, needsQuery(context), QUERY_MS);
    const { libraries, otherVersions = [] } = JSON.parse(answer) as Omit<Visit, 'round'>;
    return { libraries, otherVersions };
  } catch (error) {
    const cause = await conclusiveError(context, error);
    if (cause === undefined) return undefined;
    return {
      libraries: [],
      problem: `the database ${name} cannot be used (${cause}): install what it needs, and restart the server`,
    };
  }
}

async function conclusiveError(context: Context, error: unknown): Promise<string | undefined> {
  const answer = await serverErrorIn(context, error);
  return answer && !INCONCLUSIVE.test(answer.sqlState) ? answer.message : undefined;
}
