import { AgentError } from '@holdfast/agent-sdk';
import type { JobName, JobState } from '@holdfast/replication';
import { takeBackup } from './backups.ts';
import { isJobName, isRunning, jobState, type Progress, startJob, stopJob, writeJobState } from './jobs.ts';
import { argumentOf, type Context } from './parameters.ts';
import { stageRestore } from './restore.ts';
import { discardStaging } from './staged-data.ts';
import { analyze, checkUpgrade, stageUpgrade } from './upgrade.ts';
import { targetOf } from './upgrade-host.ts';

const JOBS: Readonly<Record<JobName, (context: Context, progress: Progress) => Promise<unknown>>> = {
  backup: takeBackup,
  restore: stageRestore,
  'upgrade-check': checkUpgrade,
  upgrade: stageUpgrade,
  analyze,
};

/** The body of a job's process. */
export async function runJob(context: Context, given: string): Promise<void> {
  const [name, key] = [jobNamed(given), argumentOf(context, 'key')];
  try {
    const result = await JOBS[name](context, (progress, more) =>
      writeJobState(context, name, { key, progress, ...more }),
    );
    writeJobState(context, name, { key, result: result ?? null });
  } catch (error) {
    writeJobState(context, name, { key, problem: error instanceof Error ? error.message : String(error) });
  }
}

/** Begins a job, unless it is running already. Returns the key under which it runs. @throws AgentError */
export async function beginJob(context: Context): Promise<string> {
  const [name, key] = [jobNamed(argumentOf(context, 'job')), argumentOf(context, 'key')];
  const state = jobState(context, name);
  // Any backup is as good as the one that was requested.
  if (state && isRunning(state) && (state.key === key || name === 'backup')) return state.key;
  await stopJob(context, name);
  await startJob(context, name, key);
  return key;
}

export async function readJob(context: Context): Promise<JobState | undefined> {
  return jobState(context, jobNamed(argumentOf(context, 'job')));
}

/** Ends the job of a command that gives up, and deletes what it has prepared. @throws AgentError */
export async function cancelJob(context: Context): Promise<void> {
  const name = jobNamed(argumentOf(context, 'job'));
  const key = jobState(context, name)?.key;
  if (key !== undefined && key !== argumentOf(context, 'key')) return;
  await stopJob(context, name);
  await discardStaging(name === 'restore' ? context : targetOf(context));
}

function jobNamed(name: string): JobName {
  if (isJobName(name)) return name;
  throw new AgentError(`there is no job "${name}"`);
}
