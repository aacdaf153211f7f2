import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join, parse, resolve } from 'node:path';
import type { replication } from '@holdfast/agent-sdk';
import type { Context } from '../../shared/mysql-family/flavor.ts';
import { optionValue } from '../../shared/mysql-family/pending-restart.ts';
import { isOn } from '../../shared/mysql-family/server.ts';
import { newestOf, positionOf, primaryIdsIn } from './gtid.ts';

/** Reads the GTID state that a server saves beside its binary log at a clean shutdown, and deletes when it starts. */
export function readStoppedPosition(context: Context, options: string): Partial<replication.CopyReport> {
  const { datadir } = context.parameters;
  const unknown = (why: string) => ({
    trouble: `its position is unknown until the server runs, because ${why}`,
  });
  const configured = optionValue(context, options, 'log_bin') ?? 'binlog';
  const { dir, name } = parse(
    resolve(
      datadir,
      configured || (readdirSync(datadir).find((each) => each.endsWith('-bin.index')) ?? 'binlog'),
    ),
  );
  const path = join(dir, `${name}.state`);
  if (!existsSync(path) && existsSync(join(dir, `${name}.index`)))
    return unknown('it was not shut down cleanly');
  const state = existsSync(path) ? readFileSync(path, 'utf8').trim().replaceAll('\n', ',') : '';
  const shown = newestOf(state, '');
  const position = positionOf(state, shown, optionValue(context, options, 'gtid_domain_id'));
  const logsUpdates = isOn(optionValue(context, options, 'log_slave_updates'));
  if (primaryIdsIn(position).length > 0) return { position, shown };
  if (!existsSync(join(datadir, 'master.info'))) return { position, shown, verified: true };
  return logsUpdates ? { position, shown } : unknown('it is a replica without log_slave_updates');
}
