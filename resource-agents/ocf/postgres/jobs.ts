import { existsSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { SupervisedProcess, unlessAbsent } from '@holdfast/agent-sdk';
import { resourceIdOf } from '@holdfast/model';
import type { JobName, JobState } from '@holdfast/replication';
import { writeRunFile } from '../../shared/processes/run-files.ts';
import type { Context } from './parameters.ts';

/*
 * A job is a background process of a running instance, for work that outlasts an action. It never writes to the
 * instance's data directory, so the stop of the instance may kill it at any moment.
 */

/** The jobs of one slot exclude each other. */
const SLOTS: Readonly<Record<JobName, string>> = {
  backup: 'backup',
  restore: 'staging',
  'upgrade-check': 'staging',
  upgrade: 'staging',
  analyze: 'analyze',
};

/** Longer than a killed command keeps the primary from being promoted again. */
const RESULT_WAIT_MS = 120_000;

/** Publishes what a job is doing. */
export type Progress = (progress: string, more?: Pick<JobState, 'detail' | 'awaitsShutdown'>) => void;

export function isJobName(name: string): name is JobName {
  return Object.hasOwn(SLOTS, name);
}

/** Starts a job, which gets the context's environment. Its slot must be free. @throws AgentError */
export async function startJob(context: Context, name: JobName, key: string): Promise<void> {
  writeJobState(context, name, { key });
  rmSync(fileOf(context, name, 'log'), { force: true });
  await processOf(context, name).start({
    command: process.execPath,
    args: ['--no-warnings', process.argv[1] ?? '', 'job', name],
    env: { ...context.environment, OCF_RESKEY_key: key },
    logFile: fileOf(context, name, 'log'),
  });
}

/** Returns the state of the last job in this job's slot. One that has vanished without a result has failed. */
export function jobState(context: Context, name: JobName): JobState | undefined {
  if (!existsSync(fileOf(context, name, 'state'))) return undefined;
  // A job writes its result before it exits, so the file is read second.
  const isAlive = processOf(context, name).find() !== undefined;
  const text = unlessAbsent(() => readFileSync(fileOf(context, name, 'state'), 'utf8'));
  // A power failure can leave the file empty.
  const state: JobState | undefined = text ? JSON.parse(text) : undefined;
  return state && !isAlive && isRunning(state) ? { ...state, problem: 'the job was interrupted' } : state;
}

export function isRunning(state: JobState | undefined): boolean {
  return state !== undefined && state.result === undefined && state.problem === undefined;
}

/** Returns true while an upgrade may be copying the stopped primary, or its command may be about to use the copy. */
export function isBeingUpgraded(context: Context): boolean {
  const state = jobState(context, 'upgrade');
  return state !== undefined && (isRunning(state) || Math.abs(Date.now() - state.atMs) < RESULT_WAIT_MS);
}

export function writeJobState(context: Context, name: JobName, state: Omit<JobState, 'atMs'>): void {
  writeRunFile(fileOf(context, name, 'state'), JSON.stringify({ ...state, atMs: Date.now() }), 0o600);
}

/** Kills the job in this job's slot, and forgets its state. */
export async function stopJob(context: Context, name: JobName): Promise<void> {
  if (!existsSync(fileOf(context, name, 'state'))) return;
  await processOf(context, name).stop({ signal: 'SIGKILL', graceMs: 0 });
  rmSync(fileOf(context, name, 'state'), { force: true });
}

export async function stopJobs(context: Context): Promise<void> {
  for (const name of Object.keys(SLOTS).filter(isJobName)) await stopJob(context, name);
}

function processOf(context: Context, name: JobName): SupervisedProcess {
  return new SupervisedProcess({ pidFile: fileOf(context, name, 'pid') });
}

function fileOf({ runFolder, instance }: Context, name: JobName, ending: string): string {
  return join(runFolder, `postgres-${resourceIdOf(instance)}-${SLOTS[name]}.${ending}`);
}
