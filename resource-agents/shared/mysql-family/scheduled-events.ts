import { AgentError } from '@holdfast/agent-sdk';
import type { Context, SqlClient } from './flavor.ts';
import { readConfigOptions, wantsEvents } from './server.ts';
import { identifier, quoted, Sql } from './sql.ts';

/*
 * Replication marks every event as disabled on a replica, whether or not the DBA has disabled it. Enabling all
 * events at a promotion would therefore run the disabled ones too. Instead, each replica copies the events' status from
 * the primary, and keeps its scheduler off until it is promoted.
 */

const MAX_NAMED = 3;

interface ScheduledEvent {
  readonly schema: string;
  readonly name: string;
  readonly definer: string;
  /** Undefined while the event has the status that replication has given it. */
  readonly isEnabled: boolean | undefined;
}

/** Copies the enabled status of the scheduled events from the primary to a replica. */
export async function mirrorEvents(context: Context, sql: SqlClient, source: string): Promise<void> {
  await stopScheduler(sql);
  const own = await readEvents(sql);
  const primary = await readEvents(new Sql(context, source));
  const statements = own.flatMap(({ schema, name, definer, isEnabled }) => {
    const wanted = primary.find((each) => each.schema === schema && each.name === name)?.isEnabled;
    if (wanted === isEnabled || (wanted === undefined && !isEnabled)) return [];
    // Without the DEFINER clause, the agent's own user would become the definer.
    const event = `${identifier(schema)}.${identifier(name)}`;
    return `alter definer=${account(definer)} event ${event} ${wanted ? 'enable' : 'disable'}`;
  });
  if (statements.length === 0) return;
  const { allowAdministrator, stopWrites } = context.flavor.statements;
  await sql
    .query(`${allowAdministrator}; set names utf8mb4; set session sql_log_bin=0; ${statements.join('; ')}`)
    .finally(() => sql.query(stopWrites));
}

/** Names the events of a primary that arrived too shortly before its promotion for their status to be copied. */
export async function undecidedEvents(sql: SqlClient): Promise<string[]> {
  return (await readEvents(sql))
    .filter(({ isEnabled }) => isEnabled === undefined)
    .slice(0, MAX_NAMED)
    .map(
      ({ schema, name }) =>
        `the event ${schema}.${name} does not run, because replication has disabled it: enable or disable it with ALTER EVENT`,
    );
}

/** Starts the scheduler on a new primary, if it is configured. A failure here does not undo the promotion. */
export async function startScheduler(context: Context, sql: SqlClient): Promise<void> {
  try {
    if (wantsEvents(context, await readConfigOptions(context)))
      await sql.query('set global event_scheduler=on');
  } catch (error) {
    if (!(error instanceof AgentError)) throw error;
    context.log('error', `cannot start the event scheduler on this primary: ${error.message}`);
  }
}

/** Stops the event scheduler. An event whose definer can bypass read_only would make a replica diverge. */
export async function stopScheduler(sql: SqlClient): Promise<void> {
  const { scheduler } = await sql.query('select @@global.event_scheduler as scheduler');
  if (scheduler === 'ON') await sql.query('set global event_scheduler=off');
}

/** Lists the scheduled events. The query encodes their names, which may contain any character. */
async function readEvents(sql: SqlClient): Promise<ScheduledEvent[]> {
  const { events = '' } = await sql.query(`
    select coalesce(group_concat(concat_ws(' ', hex(db), hex(name), hex(definer), status)), '') as events
    from ${sql.flavor.statements.eventTable}`);
  const text = (hex = '') => Buffer.from(hex, 'hex').toString('utf8');
  return (events === '' ? [] : events.split(',')).map((each) => {
    const [schema, name, definer, status] = each.split(' ');
    return {
      schema: text(schema),
      name: text(name),
      definer: text(definer),
      isEnabled: status === 'ENABLED' || (status === 'DISABLED' ? false : undefined),
    };
  });
}

/** Quotes a definer, which is `user@host`, or `role@` for a role. */
function account(definer: string): string {
  const at = definer.lastIndexOf('@');
  const host = definer.slice(at + 1);
  return `${quoted(definer.slice(0, at))}${host === '' ? '' : `@${quoted(host)}`}`;
}
