import type { replication } from '@holdfast/agent-sdk';
import { enabledUnits } from '../database/enabled-units.ts';
import { directoryState } from '../database/new-database.ts';
import { configurationFile } from '../database/server-paths.ts';
import { postmasterPid } from '../database/server-processes.ts';
import { runAsServerUser } from '../database/server-programs.ts';
import { readControl, scanWal } from './data-files.ts';
import type { Context } from './parameters.ts';
import { positionOf, readServerStatus, type ServerStatus } from './server-status.ts';
import { type Durability, voidingSettings } from './voiding-settings.ts';
import { formatLsn, formatPosition, parseLsn, timelineHistory } from './wal-position.ts';

/** Describes the local data for `holdfast db check`. Changes nothing, and needs neither a cluster nor a server. */
export async function inspect(context: Context): Promise<Omit<replication.CopyReport, 'node'>> {
  const { pgdata } = context.parameters;
  const isRunning = postmasterPid(pgdata) !== undefined;
  const facts = isRunning ? await readServerStatus(context).catch(() => undefined) : undefined;
  const common = { atMs: Date.now(), hazards: await hazardsOf(context, facts) };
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
  const [units, durability] = await Promise.all([
    enabledUnits(context, ['postgresql*', 'patroni*']),
    facts ?? configuredDurability(context),
  ]);
  const enabled = units.map(
    (unit) => `the systemd unit ${unit} is enabled, and may start the server at boot`,
  );
  return [...voidingSettings(context, durability), ...enabled];
}

async function configuredDurability(context: Context): Promise<Durability> {
  const { pgdata, options } = context.parameters;
  const config = configurationFile(context);
  const settings = [
    ...(config === undefined ? [] : ['-c', `config_file=${config}`]),
    ...(options.match(/\S+/g) ?? []),
  ];
  const read = (name: string) =>
    runAsServerUser(context, 'postgres', ['-C', name, '-D', pgdata, ...settings]).then(
      ({ stdout }) => stdout.trim(),
      () => '',
    );
  const [fsync, value] = await Promise.all([read('fsync'), read('synchronous_commit')]);
  return { fsync, commits: [{ value, scope: '' }] };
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
