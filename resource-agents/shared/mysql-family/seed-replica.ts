import { appendFileSync, existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { SupervisedProcess } from '@holdfast/agent-sdk';
import { logFile, markPopulated, markSeeding } from './data-directory.ts';
import { type Context, runFile } from './flavor.ts';

/** Command-line argument that runs this program as the process that seeds a replica. */
export const SEED_REPLICA = 'copy-data';
const SOURCE = 'HOLDFAST_COPY_FROM';
/** Timeout in milliseconds for any step that transfers the whole database. */
export const TRANSFER_MS = 48 * 3_600_000;

/** Returns the background process that seeds this replica. It keeps running between monitors. */
export function seedProcess(context: Context): SupervisedProcess {
  return new SupervisedProcess({ pidFile: runFile(context, '-copy.pid') });
}

/** Returns true while the seeding process is running. */
export function isSeeding(context: Context): boolean {
  return seedProcess(context).find() !== undefined;
}

/** Whether seeding started in this promotion term. An earlier one may hang forever on a dead primary. */
export function isSeededInTerm(context: Context, term: number): boolean {
  try {
    return readFileSync(termFile(context), 'utf8') === String(term);
  } catch {
    return false;
  }
}

/** The address of the primary, and the term in which it was promoted. */
interface SeedSource {
  readonly address: string;
  readonly term: number | undefined;
}

async function startSeeding(context: Context, { address, term }: SeedSource): Promise<void> {
  // A seeding process that was killed may have left child processes running.
  await cancelSeeding(context);
  context.flavor.seeding.forgetCopy(context);
  context.log('info', `this replica is empty; copying the data from ${address}`);
  writeFileSync(termFile(context), String(term));
  await seedProcess(context).start({
    command: process.execPath,
    args: ['--no-warnings', process.argv[1] ?? '', SEED_REPLICA],
    cwd: '/',
    env: { ...context.environment, [SOURCE]: address },
    logFile: logFile(context),
  });
}

function termFile(context: Context): string {
  return runFile(context, '-copy.term');
}

/** Kills the seeding process. The next one starts from scratch. */
export async function cancelSeeding(context: Context): Promise<void> {
  await seedProcess(context).stop({ graceMs: 0 });
}

/** Returns why the last seeding attempt failed, or undefined if none has failed since the last success. */
export function seedingFailure(context: Context): string | undefined {
  const path = failureFile(context);
  return existsSync(path) ? `copying the data failed: ${readFileSync(path, 'utf8')}` : undefined;
}

function failureFile(context: Context): string {
  return runFile(context, '-copy.failure');
}

/** The seeding process. Copies the data from the primary, and saves failures for the monitor. */
export async function seedReplica(context: Context): Promise<void> {
  const failures: string[] = [];
  const recordFailure = (message: string) => {
    failures.push(message);
    writeFileSync(failureFile(context), failures.join('; '));
  };
  try {
    markSeeding(context);
    await context.flavor.seeding.copy(context, context.environment[SOURCE] ?? '', recordFailure);
  } catch (error) {
    recordFailure((error as Error).message);
    throw error;
  }
}

/**
 * Advances the seeding of an empty replica whose seeding process is not running: installs the copy, or starts the
 * process. Returns true if the replica now has its data.
 */
export async function continueSeeding(context: Context, source: SeedSource): Promise<boolean> {
  const { seeding } = context.flavor;
  if (source.term !== undefined && isSeededInTerm(context, source.term) && seeding.hasCopy(context))
    return seeding.install(context);
  await startSeeding(context, source);
  return false;
}

/** Marks the data as complete. @param how its GTID position and where it came from */
export function finishSeeding(context: Context, how: string): void {
  markPopulated(context);
  rmSync(failureFile(context), { force: true });
  const message = `finished copying the data at GTID ${how}`;
  context.log('info', message);
  // Only the seeding process's output goes to the server log, so a monitor appends the message itself.
  if (context.environment[SOURCE] === undefined) appendFileSync(logFile(context), `holdfast: ${message}\n`);
}
