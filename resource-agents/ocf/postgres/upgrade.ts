import { randomBytes } from 'node:crypto';
import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { AgentError, type CommandResult } from '@holdfast/agent-sdk';
import type { UpgradeCheck, UpgradedData } from '@holdfast/replication';
import { serverEnvironment } from '../../shared/database/server-environment.ts';
import { configurationFile } from '../../shared/database/server-paths.ts';
import {
  allGroups,
  identityOf,
  lastLine,
  programDirectory,
  runAsServerUser,
  versionOf,
} from '../../shared/database/server-programs.ts';
import { dataEntries } from '../../shared/database/set-aside.ts';
import { serverProcesses } from '../../shared/processes/server-processes.ts';
import { AUTO_CONF } from './auto-conf.ts';
import { mainFile } from './configuration-files.ts';
import { COPY_MS, readControl, shutdownId } from './data-files.ts';
import type { Progress } from './jobs.ts';
import { argumentOf, type Context, withParameters } from './parameters.ts';
import { MODEST, privateOptions, withPrivateServer, withPrivateSockets } from './private-server.ts';
import { endpointArguments, localEndpoint, query, queryDatabase, SESSION_OPTIONS } from './server-status.ts';
import { copyAsServer, directoryBytes, inWorkDirectory, makeServerDirectory, stage } from './staged-data.ts';
import { targetOf } from './upgrade-host.ts';
import { historyName, parseLsn, segmentName } from './wal-position.ts';

/*
 * pg_upgrade starts the old server, and so changes its data. It therefore gets a copy, whose files it links. That costs
 * no more than its own copy mode, and leaves the primary's data exactly as the replication record knows it.
 */

/** How long the job waits for the command to demote the primary, and for that to archive its last WAL. */
const SHUTDOWN_WAIT_MS = 30 * 60_000;
const QUERY_MS = 60_000;
/** The size of the file whose writing shows the speed of the disk. */
const SAMPLE_BYTES = 32 * 2 ** 20;
/** The conversion takes about twice as long as its check, and this long for each file of a table or an index. */
const FILE_MS = 1.5;
/** The entries of a data directory that belong to one version, or to one run of a server. */
const NOT_CARRIED =
  /^(PG_VERSION|base|global|log|pg_\w+|current_logfiles)$|^(pgsql_tmp|postmaster|backup_|tablespace_)|\.(signal|log)$/;

/** The job `upgrade-check`, which runs `pg_upgrade --check` against the serving primary. @throws AgentError */
export async function checkUpgrade(context: Context, progress: Progress): Promise<UpgradeCheck> {
  const { pgdata } = context.parameters;
  // Before version 17, pg_upgrade forgets how far a subscription has got.
  if (
    Number(versionOf(pgdata)) < 17 &&
    (await query(context, 'select count(*) from pg_subscription')) !== '0'
  )
    throw new AgentError(
      'the database has subscriptions, whose positions the upgrade would lose: drop them first',
    );
  const target = targetOf(context);
  return inWorkDirectory(target, async (work) => {
    progress('running pg_upgrade --check');
    const built = await initialize(context, target, work);
    const startMs = performance.now();
    await pgUpgrade(context, built, ['--check', '--old-port', localEndpoint(context).port]);
    const checkMs = performance.now() - startMs;
    const bytes = await directoryBytes(context, pgdata);
    const files = readdirSync(join(pgdata, 'base'), { recursive: true }).length;
    const sample = randomBytes(SAMPLE_BYTES);
    const writeMs = performance.now();
    writeFileSync(join(work, 'sample'), sample, { flag: 'wx', flush: true });
    const copyMs = ((performance.now() - writeMs) * bytes) / SAMPLE_BYTES;
    return {
      libraries: await librariesOf(context),
      bytes,
      copyMs,
      conversionMs: 2 * checkMs + FILE_MS * files,
    };
  });
}

/** The job `upgrade`, which waits for the primary's shutdown, and upgrades a copy of its data. @throws AgentError */
export async function stageUpgrade(context: Context, progress: Progress): Promise<UpgradedData> {
  const target = targetOf(context);
  const isStopped = () => serverProcesses(context.parameters.pgdata).length === 0;
  return inWorkDirectory(target, async (work) => {
    const built = await initialize(context, target, work);
    // The shutdown has less to write after this.
    await query(context, 'checkpoint', COPY_MS);
    progress('ready to upgrade', { awaitsShutdown: true });
    if (!(await context.waitUntil(isStopped, SHUTDOWN_WAIT_MS)))
      throw new AgentError('the primary was not shut down');
    const control = await readControl(context);
    if (control.state !== 'shut down') throw new AgentError('the primary was not shut down cleanly');
    progress('copying the data');
    const old = withParameters(context, { pgdata: join(work, 'old'), config: mainFile(context) });
    await copyStopped(context, old.parameters.pgdata);
    const after = await readControl(context);
    if (!isStopped() || after.state !== control.state || shutdownId(after) !== shutdownId(control))
      throw new AgentError('the server was started again during the copy');
    progress('running pg_upgrade');
    await pgUpgrade(old, built, ['--link', '--jobs', String(availableParallelism())]);
    progress('trying the new version');
    const upgraded = withParameters(built, { config: configurationFile(target) });
    await carryFiles(context, upgraded);
    await withPrivateServer(upgraded, {}, () => query(upgraded, 'select 1'));
    const staged = await stage(target, upgraded, {
      previousSystem: control.system,
      previousTimeline: control.timeline,
    });
    return { ...staged, sourceShutdown: shutdownId(control) };
  });
}

/** The job `analyze`. Before version 18, pg_upgrade drops all statistics of the planner. @throws AgentError */
export async function analyze(context: Context): Promise<void> {
  // The commits must not wait for the replicas, which are still being built.
  const env = {
    PGOPTIONS: `${SESSION_OPTIONS} -c synchronous_commit=local -c default_transaction_read_only=off`,
  };
  const args = [...endpointArguments(context), '--all', '--analyze-only', '--quiet'];
  const result = await runAsServerUser(context, 'vacuumdb', args, COPY_MS, { env });
  if (result.code !== 0) throw new AgentError(`vacuumdb failed: ${lastLine(result)}`);
}

/** Creates the new version's data directory with all that pg_upgrade requires to be as in the running server. */
async function initialize(context: Context, target: Context, work: string): Promise<Context> {
  const built = withParameters(target, { pgdata: join(work, 'new'), config: mainFile(context) });
  const found: Readonly<Record<string, string | null | undefined>> = JSON.parse(
    await query(
      context,
      `select to_jsonb(d) || jsonb_build_object('encoding', pg_encoding_to_char(encoding),
        'checksums', current_setting('data_checksums'),
        'segment', pg_size_bytes(current_setting('wal_segment_size')) >> 20)
      from pg_database d where datname = 'template0'`,
    ),
  );
  const provider = { i: 'icu', b: 'builtin' }[found.datlocprovider ?? ''];
  const series = Number(argumentOf(context, 'series'));
  const args = [
    ...['-D', built.parameters.pgdata, '-U', context.parameters.user, '--no-sync', '-A', 'peer'],
    ...[`--encoding=${found.encoding}`, `--lc-collate=${found.datcollate}`, `--lc-ctype=${found.datctype}`],
    ...(provider
      ? [`--locale-provider=${provider}`, `--${provider}-locale=${found.datlocale ?? found.daticulocale}`]
      : []),
    ...(found.checksums === 'on' ? ['--data-checksums'] : series >= 18 ? ['--no-data-checksums'] : []),
    `--wal-segsize=${found.segment}`,
  ];
  const result = await runAsServerUser(built, 'initdb', args, COPY_MS);
  if (result.code !== 0) throw new AgentError(`initdb failed: ${lastLine(result)}`);
  // pg_upgrade needs the libraries that ALTER SYSTEM preloads.
  await copyAsServer(context, [join(context.parameters.pgdata, AUTO_CONF), built.parameters.pgdata]);
  return built;
}

async function pgUpgrade(old: Context, built: Context, mode: readonly string[]): Promise<void> {
  const work = dirname(built.parameters.pgdata);
  const result = await withPrivateSockets(built, async (sockets) => {
    const more = { ...MODEST, archive_mode: 'off', default_transaction_read_only: 'off' };
    const args = [
      ...['--old-bindir', programDirectory(old), '--old-datadir', old.parameters.pgdata],
      ...['--new-bindir', programDirectory(built), '--new-datadir', built.parameters.pgdata],
      ...[
        '--old-options',
        privateOptions(old, sockets, more),
        '--new-options',
        privateOptions(built, sockets, more),
      ],
      ...['--username', old.parameters.user, '--socketdir', sockets, ...mode],
    ];
    const env = {
      ...serverEnvironment(built),
      HOME: undefined,
      LC_ALL: 'C',
      PGOPTIONS: '-c statement_timeout=0 -c lock_timeout=0',
    };
    // pg_upgrade writes its scripts into the current directory.
    const options = {
      ...(await identityOf(built)),
      ...(await allGroups(built)),
      env,
      cwd: work,
      timeoutMs: COPY_MS,
    };
    return built.run(join(programDirectory(built), 'pg_upgrade'), args, options);
  });
  if (result.code !== 0) throw new AgentError(`pg_upgrade failed: ${failureIn(result, work)}`);
}

/**
 * Returns pg_upgrade's explanation, and the start of the file to which it refers, since that is about to be deleted.
 */
function failureIn(result: CommandResult, work: string): string {
  const explanation = `${result.stdout}\n${result.stderr}`.split(/ ok\n|-{5,}\n/).at(-1) ?? '';
  const name = /[^\s"]+\.(txt|log)\b/.exec(explanation)?.[0];
  const path = name && resolve(work, name);
  const lines = path?.startsWith(work) && existsSync(path) ? readFileSync(path, 'utf8').split('\n') : [];
  const details = name?.endsWith('.log') ? lines.filter((line) => /error|fatal/i.test(line)) : lines;
  const text = [
    explanation.replace(name ?? '', '').replace('Failure, exiting', ''),
    ...details.slice(0, 10),
  ].join(' ');
  return text.replace(/\s+/g, ' ').trim() || 'it was killed';
}

/** Copies a cleanly stopped primary. Of its WAL, a start needs only the last checkpoint. */
async function copyStopped(context: Context, copy: string): Promise<void> {
  const { pgdata } = context.parameters;
  const { checkpoint, segment, timeline } = await readControl(context);
  const entries = dataEntries(pgdata).filter((name) => !/^(pg_wal|log|.*\.(signal|log))$/.test(name));
  const wal = [0n, BigInt(segment)]
    .map(
      (offset) =>
        `${historyName(timeline).slice(0, 8)}${segmentName(parseLsn(checkpoint) + offset, BigInt(segment))}`,
    )
    .concat(historyName(timeline))
    .map((name) => join(pgdata, 'pg_wal', name));
  for (const each of ['', 'pg_wal', 'pg_wal/archive_status'])
    await makeServerDirectory(context, join(copy, each));
  await copyAsServer(context, ['--target-directory', copy, ...entries.map((name) => join(pgdata, name))]);
  await copyAsServer(context, ['--target-directory', join(copy, 'pg_wal'), ...wal.filter(existsSync)]);
}

/** Replaces the configuration of initdb with the present one, and adds the certificates and any files of the user. */
async function carryFiles(context: Context, upgraded: Context): Promise<void> {
  const [from, to] = [context.parameters.pgdata, upgraded.parameters.pgdata];
  for (const name of ['postgresql.conf', 'pg_hba.conf', 'pg_ident.conf']) rmSync(join(to, name));
  const names = dataEntries(from).filter((name) => !NOT_CARRIED.test(name));
  await copyAsServer(context, ['--target-directory', to, ...names.map((name) => join(from, name))]);
}

async function librariesOf(context: Context): Promise<string[]> {
  const databases: string[] = JSON.parse(
    await query(context, 'select json_agg(datname) from pg_database where datallowconn'),
  );
  const preloaded = await query(
    context,
    "select string_agg(setting, ',') from pg_settings where name ~ '^(shared|session)_preload_libraries$'",
  );
  const lists = [preloaded];
  // The functions of initdb have lower IDs, and come with the new version.
  const statement = "select string_agg(distinct probin, ',') from pg_proc where oid >= 16384";
  for (const database of databases) lists.push(await queryDatabase(context, database, statement, QUERY_MS));
  return [
    ...new Set(
      lists
        .flatMap((each) => each.split(','))
        .map((each) => each.trim())
        .filter((each) => each !== ''),
    ),
  ];
}
