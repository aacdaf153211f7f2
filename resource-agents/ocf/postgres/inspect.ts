import { AgentError, type replication } from '@holdfast/agent-sdk';
import { unitHazards } from '../../shared/database/enabled-units.ts';
import { missingFilesReason } from '../../shared/database/missing-files.ts';
import { directoryState } from '../../shared/database/new-database.ts';
import { configurationFile } from '../../shared/database/server-paths.ts';
import { runAsServerUser } from '../../shared/database/server-programs.ts';
import { versionNotes } from '../../shared/database/tested-versions.ts';
import { postmasterPid } from '../../shared/processes/server-processes.ts';
import { readControl, scanWal } from './data-files.ts';
import { isStartedAtBoot, isUnknownToDebian } from './packaged-cluster.ts';
import { type Context, isManaged } from './parameters.ts';
import { unfinishedRecoveryReason } from './recovery-target.ts';
import { inspectedFacts } from './rehearsal-facts.ts';
import { configErrorIn } from './server-log.ts';
import { positionOf, readServerStatus, type ServerStatus } from './server-status.ts';
import { optionWords } from './trial-start.ts';
import { voidingSettings } from './voiding-settings.ts';
import { formatLsn, formatPosition, parseLsn, timelineHistory } from './wal-position.ts';

/** Describes the local data for `holdfast db check`. Changes nothing, and needs neither a cluster nor a server. */
export async function inspect(context: Context): Promise<Omit<replication.CopyReport, 'node'>> {
  const { pgdata } = context.parameters;
  const isRunning = postmasterPid(pgdata) !== undefined;
  const answer = isRunning ? await readServerStatus(context).catch((error: Error) => error) : undefined;
  const facts = answer instanceof Error ? undefined : answer;
  const hazards = await hazardsOf(context, facts);
  if (answer instanceof Error) hazards.push(`the settings of roles are unknown: ${answer.message}`);
  if (!facts && directoryState(pgdata) === 'database') {
    const reason =
      missingFilesReason(pgdata) ?? (await unfinishedRecoveryReason(context).catch(() => undefined));
    if (reason !== undefined) hazards.push(reason);
  }
  const inspected = await inspectedFacts(context, facts);
  const notes = versionNotes('PostgreSQL', inspected.series);
  const common = { atMs: Date.now(), hazards, notes, ...inspected };
  let isWritable = facts?.recovery === false;
  try {
    if (directoryState(pgdata) === 'empty') return { ...common, role: 'empty' };
    if (isRunning && !facts) isWritable = (await readControl(context)).state === 'in production';
    const position = facts?.complete ? positionOf(context, facts) : await positionOnDisk(context);
    const shown = formatPosition(position);
    const where = position && shown ? { position, shown } : { trouble: 'cannot read the WAL position' };
    return { ...common, role: isWritable ? 'primary' : 'replica', ...where };
  } catch (error) {
    return { ...common, role: isWritable ? 'primary' : 'replica', trouble: (error as Error).message };
  }
}

/** Lists the settings and systemd units that endanger the data. Only a running server shows the settings of roles. */
export async function hazardsOf(context: Context, facts?: ServerStatus): Promise<string[]> {
  const [units, settings] = await Promise.all([
    unitHazards(context, ['postgresql*', 'patroni*']),
    facts
      ? voidingSettings(context, facts)
      : configuredHazards(context).catch(({ message }: Error) => [
          `fsync and synchronous_commit are unknown: ${message}`,
        ]),
  ]);
  const isLeftAlone = !isStartedAtBoot(context) || (isManaged(context) && isUnknownToDebian(context));
  return [...settings, ...units.filter((each) => !isLeftAlone || !each.includes(' postgresql.service '))];
}

/** Lists the hazards in the configuration files and in `options`. @throws AgentError if they cannot be read */
async function configuredHazards(context: Context): Promise<string[]> {
  const { pgdata, options } = context.parameters;
  const config = configurationFile(context);
  // Such a node will get its configuration from the primary.
  if (config === undefined && directoryState(pgdata) === 'empty') return [];
  const settings = [
    ...(config === undefined ? [] : ['-c', `config_file=${config}`]),
    ...optionWords(options),
  ];
  const read = async (name: string) => {
    const result = await runAsServerUser(context, 'postgres', ['-C', name, '-D', pgdata, ...settings]);
    if (result.code === 0) return result.stdout.trim();
    throw new AgentError(configErrorIn(result.stderr).split('\n')[0] || 'postgres -C did not respond');
  };
  const [fsync, value] = await Promise.all([read('fsync'), read('synchronous_commit')]);
  return voidingSettings(context, { fsync, commits: [{ value, scope: '' }] });
}

async function positionOnDisk(context: Context): Promise<replication.DataPosition | undefined> {
  const control = await readControl(context);
  const branches = timelineHistory(context.parameters.pgdata, control.timeline);
  // The last checkpoint may be on an earlier timeline.
  const start = branches?.at(-1)?.from ?? 0n;
  const from = start > parseLsn(control.checkpoint) ? formatLsn(start) : control.checkpoint;
  const { end, commits } = await scanWal(context, { ...control, from }, context.remainingMs);
  return branches && commits !== undefined ? { [control.system]: { at: end, branches } } : undefined;
}
