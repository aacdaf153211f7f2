import {
  type Agent,
  type AgentContext,
  executeAction,
  NotConfiguredError,
  runAgent,
} from '@holdfast/agent-sdk';
import { isResident } from '../processes/resident-process.ts';
import { findProgram } from './data-directory.ts';
import { type Context, type Flavor, withFlavor } from './flavor.ts';
import { idleState, stopObserving } from './idle-server.ts';
import { inspect } from './inspect.ts';
import { Instance } from './instance.ts';
import type { PARAMETERS } from './parameters.ts';
import { demote, promote } from './promotion.ts';
import { SEED_REPLICA, seedReplica } from './seed-replica.ts';

type Common = typeof PARAMETERS;

/** Work that an action leaves to a process of its own, by the command-line argument that selects it. */
type Tasks<P extends Common> = Record<string, { what: string; run: (context: Context<P>) => Promise<void> }>;

/** Returns the definition of an agent, except for its parameters. @param validate the flavor's own checks */
export function commonDefinition(
  flavor: Flavor,
  product: string,
  validate: (context: Context) => void,
): Omit<Agent<Common>, 'parameters'> {
  const bound =
    <Result>(action: (context: Context) => Promise<Result>) =>
    (context: AgentContext<Common>) =>
      action(withFlavor(context, flavor));
  return {
    name: flavor.name,
    version: '1.0',
    shortText: `Replicated ${product} database`,
    longText:
      `Manages one ${product} server on each node as a promotable clone. The promoted instance is the primary and ` +
      'accepts writes; the others replicate from it. An instance without data is initialized from the primary. ' +
      'A replica is promoted only if it has every commit that was acknowledged to a client. Diverged data is ' +
      'moved aside, never deleted. With notify=true, the replicas follow a new primary without waiting for a monitor.',
    pidFile: `\${HA_RSCTMP}/${flavor.name}-\${OCF_RESOURCE_INSTANCE}.pid`,
    resident: true,
    keepsConnections: true,
    times: {
      start: { timeoutMs: 120_000 },
      stop: { timeoutMs: 120_000 },
      promote: { timeoutMs: 60_000 },
      demote: { timeoutMs: 60_000 },
      notify: { timeoutMs: 30_000 },
      monitor: { timeoutMs: 30_000, intervalMs: 5000 },
    },

    validate: bound(async (context) => {
      const { datadir, replication_user } = context.parameters;
      if (!datadir.startsWith('/'))
        throw new NotConfiguredError(`parameter datadir: "${datadir}" is not an absolute path`);
      if (!/^[\w.-]{1,80}$/.test(replication_user))
        throw new NotConfiguredError(
          `parameter replication_user: "${replication_user}" is not a valid user name`,
        );
      findProgram(context, flavor.server);
      validate(context);
      findProgram(context, flavor.client);
      flavor.rejectForeignData(context);
    }),

    monitor: bound(async (context) => {
      const mayBeIdle = isResident() && context.operation === 'monitor' && context.intervalMs > 0;
      const idle = mayBeIdle ? await idleState(context).catch(() => undefined) : undefined;
      return idle ?? new Instance(context).monitor();
    }),
    start: bound((context) => new Instance(context).start()),
    stop: bound((context) => {
      stopObserving(context);
      return new Instance(context).stop();
    }),
    promote: bound((context) => promote(context, new Instance(context))),
    demote: bound((context) => demote(context, new Instance(context))),
    notify: bound((context) => new Instance(context).notify()),
    reload: bound((context) => new Instance(context).reload()),
    inspect: bound(inspect),
  };
}

/** Runs the action or the detached task that the command line names. */
export async function runProgram<P extends Common>(
  agent: Agent<P>,
  flavor: Flavor,
  more: Tasks<P> = {},
): Promise<void> {
  const tasks: Tasks<P> = { [SEED_REPLICA]: { what: 'copying the data', run: seedReplica }, ...more };
  const task = new Map(Object.entries(tasks)).get(process.argv[2] ?? '');
  if (!task) return runAgent(agent);
  // A detached process inherits the parameters of the action that started it.
  const log = (_level: string, message: string) => console.error(`holdfast: ${message}`);
  const { code, reason } = await executeAction(
    { ...agent, notify: (context) => task.run(withFlavor(context, flavor)) },
    { action: 'notify', environment: process.env, log },
  );
  if (reason) log('error', `${task.what} failed: ${reason}`);
  process.exit(code);
}
