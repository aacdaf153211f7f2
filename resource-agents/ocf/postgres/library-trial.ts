import { readFileSync, realpathSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { unlessAbsent } from '@holdfast/agent-sdk';
import { replacedProgram } from '../../shared/database/replaced-program.ts';
import { serverEnvironment } from '../../shared/database/server-environment.ts';
import {
  allGroups,
  identityOf,
  lastLine,
  programDirectory,
  versionOf,
} from '../../shared/database/server-programs.ts';
import { DENIED, postmasterPid } from '../../shared/processes/server-processes.ts';
import type { Context } from './parameters.ts';
import { monitorQuery } from './server-status.ts';

/*
 * A session that crashes while it loads a library ends all other sessions of its server. The libraries are therefore
 * linked into a process of their own, which runs the server's program and only prints its version. That finds missing
 * or damaged files, dependencies and symbols. It does not call a library's `_PG_init`.
 */

const TRIAL_MS = 2000;
/** No trial of a single library begins after this time. */
const STAGE_MS = 1500;
/** From this version on, the server also searches `dynamic_library_path` for `$libdir/NAME`. */
const SEARCHING_SERIES = 18;
const PATHS = `select json_build_array(setting, current_setting('dynamic_library_path'))
  from pg_config where name = 'PKGLIBDIR'`;

/** Why a library does not load. */
export interface LibraryFault {
  readonly cause: string;
  /** Whether it does load into the installed program, which has replaced the running one. */
  readonly needsRestart?: true;
}

/** Undefined if the trial has shown nothing. */
type Outcome = LibraryFault | 'loads' | undefined;

/**
 * Returns the faults of the libraries that a new session could not load, by their names in the catalog.
 * @param last stands wherever a trial shows nothing
 * @throws AgentError
 */
export async function findUnloadable(
  context: Context,
  libraries: readonly string[],
  last: Readonly<Record<string, LibraryFault>>,
): Promise<Record<string, LibraryFault>> {
  const pid = postmasterPid(context.parameters.pgdata);
  const installed = join(programDirectory(context), 'postgres');
  const running = replacedProgram(pid) === undefined ? installed : `/proc/${pid}/exe`;
  const [libdir, searched] = JSON.parse(await monitorQuery(context, PATHS)) as [string, string];
  const mapped = unlessAbsent(() => readFileSync(`/proc/${pid}/maps`, 'utf8'), DENIED) ?? '';
  const found = new Map<string, LibraryFault>();
  const files = new Map<string, string>();
  for (const library of libraries) {
    const file = fileOf(context, library, libdir, searched);
    if (file === undefined) found.set(library, { cause: 'its file is missing' });
    // A session inherits a preloaded library, whatever has become of its file. LD_PRELOAD has no quoting.
    else if (!mapped.includes(file) && !/[ :]/.test(file)) files.set(library, file);
  }
  if ((await link(context, running, [...files.values()])) === 'loads') return Object.fromEntries(found);
  // Only a program that runs cleanly by itself says anything about a library.
  const hasControl = (await link(context, running, [])) === 'loads';
  const endMs = performance.now() + STAGE_MS;
  const hasFailed = ([library]: readonly [string, string]) => Number(Object.hasOwn(last, library));
  for (const [library, file] of [...files].toSorted((a, b) => hasFailed(a) - hasFailed(b))) {
    const outcome =
      hasControl && performance.now() < endMs ? await link(context, running, [file]) : undefined;
    if (outcome === undefined && last[library]) found.set(library, last[library]);
    if (typeof outcome !== 'object') continue;
    const needsRestart = running !== installed && (await link(context, installed, [file])) === 'loads';
    found.set(library, { ...outcome, ...(needsRestart && { needsRestart }) });
  }
  return Object.fromEntries(found);
}

/** Finds a library as the server does (PostgreSQL manual, "C-Language Functions", "Dynamic Loading"). */
function fileOf(
  { parameters: { pgdata } }: Context,
  library: string,
  libdir: string,
  searched: string,
): string | undefined {
  const name =
    Number(versionOf(pgdata)) >= SEARCHING_SERIES ? library.replace(/^\$libdir\/(?=[^/]+$)/, '') : library;
  const paths = name.includes('/')
    ? [name]
    : [...searched.split(':').map((each) => join(each, name)), `$libdir/${name}`];
  const file = ['', '.so']
    .flatMap((suffix) =>
      paths.map((each) =>
        resolve(
          pgdata,
          `${each}${suffix}`.replace(/^\$libdir/, () => libdir),
        ),
      ),
    )
    .find((each) => unlessAbsent(() => statSync(each), DENIED)?.isFile());
  return file && realpathSync(file);
}

async function link(context: Context, program: string, files: readonly string[]): Promise<Outcome> {
  const identity = { ...(await identityOf(context)), ...(await allGroups(context)) };
  // `env` sets the variables only after the change of the user. The server binds all symbols of a library at once, too.
  const args = ['LD_BIND_NOW=1', `LD_PRELOAD=${files.join(':')}`, program, '--version'];
  const env = { ...serverEnvironment(context), LC_ALL: 'C' };
  const startMs = performance.now();
  const result = await context.run('env', args, { ...identity, env, cwd: '/', timeoutMs: TRIAL_MS });
  // The linker skips a file that it cannot read, and only complains.
  if (result.code === 0 && !files.some((each) => result.stderr.includes(each))) return 'loads';
  if (performance.now() - startMs >= TRIAL_MS) return undefined;
  return { cause: lastLine(result).replace(`${program}: `, '') || 'it crashes the process' };
}
