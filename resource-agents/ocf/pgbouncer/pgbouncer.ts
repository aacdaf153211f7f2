import { AgentError, defineAgent, EXIT_CODE, NotConfiguredError } from '@holdfast/agent-sdk';
import { findStopCause } from '../../shared/draining/stop-cause.ts';
import { isStarted, recordStarted } from '../../shared/processes/started-marker.ts';
import { type Context, listOf, PARAMETERS } from './parameters.ts';
import { cancelDeadline, startDeadline } from './pause-deadline.ts';
import { type Pooler, poolersOf } from './pooler.ts';

/**
 * Resource agent that makes PgBouncer follow a primary. Constraints put its stop before every demotion and its start
 * after every promotion. No pooler can fail it, because that would move the primary or get its node fenced.
 */
export const pgbouncer = defineAgent({
  name: 'pgbouncer',
  version: '1.0',
  shortText: 'Pausing and repointing of PgBouncer',
  longText:
    'Pauses the poolers before a planned demotion of a PostgreSQL primary, and repoints and resumes them after a ' +
    'promotion. Colocate it with the primary, and order it after the promotion. It does not run PgBouncer itself.',
  parameters: PARAMETERS,
  resident: true,
  times: {
    start: { timeoutMs: 30_000 },
    stop: { timeoutMs: 30_000 },
    monitor: { timeoutMs: 30_000, intervalMs: 5000 },
  },

  validate,
  reload: validate,

  async monitor(context) {
    if (!isStarted(context)) return 'stopped';
    const problem = context.intervalMs > 0 && (await onEach(context, (pooler) => pooler.follow()));
    if (problem) throw new AgentError(problem, EXIT_CODE.degraded);
    return 'running';
  },

  async start(context) {
    const problem = await onEach(context, (pooler) => pooler.takeOver());
    if (problem) context.log('warn', problem);
    await cancelDeadline(context);
    recordStarted(context, true);
  },

  async stop(context) {
    const problem = await pause(context).catch((error: Error) => error.message);
    if (problem) context.log('warn', `transactions may fail: ${problem}`);
    recordStarted(context, false);
  },
});

async function validate(context: Context): Promise<void> {
  const { databases, drain_timeout, pause_timeout } = context.parameters;
  if (poolersOf(context).length === 0 || listOf(databases).length === 0)
    throw new NotConfiguredError('the parameters poolers and databases must not be empty');
  if (drain_timeout <= 0 || pause_timeout <= drain_timeout)
    throw new NotConfiguredError('parameter drain_timeout must be above 0 and below pause_timeout');
}

async function pause(context: Context): Promise<string | undefined> {
  if ((await findStopCause(context)) !== 'planned') return undefined;
  await startDeadline(context);
  return onEach(context, (pooler) => pooler.pause(context.parameters.drain_timeout));
}

/** Works on all poolers at once, and returns their problems. */
async function onEach(context: Context, work: (pooler: Pooler) => Promise<void>): Promise<string> {
  const problems = poolersOf(context).map((pooler) =>
    work(pooler).then(
      () => [],
      (error: Error) => `pooler ${pooler.address}: ${error.message}`,
    ),
  );
  return (await Promise.all(problems)).flat().join('; ');
}
