import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import {
  type AgentContext,
  AgentError,
  defineAgent,
  parameter,
  pathExists,
  unlessAbsent,
} from '@holdfast/agent-sdk';
import {
  addRouting,
  deleteRouting,
  mayHaveRouting,
  parseRouting,
  routingParameters,
  sweepRouting,
  validateRouting,
} from '../../shared/network/routing.ts';
import { recordHeld, writeRunFile } from '../../shared/processes/run-files.ts';

const PARAMETERS = {
  name: parameter.string({
    text: 'Name by which trackers refer to these routes',
    required: true,
    uniqueGroup: 'name',
  }),
  ...routingParameters({ reloadable: false }),
};

type Context = AgentContext<typeof PARAMETERS>;

/** The actions whose stop has succeeded. A listing cannot show that, because it includes other resources' entries. */
const completedStops = new WeakSet<Context>();

/** Resource agent that adds routes and routing rules. */
export const routes = defineAgent({
  name: 'routes',
  version: '1.0',
  shortText: 'Routes and routing rules',
  longText:
    'Adds routes and routing rules on the node that runs the resource. Requires Linux, ip and CAP_NET_ADMIN.',
  parameters: PARAMETERS,
  times: {
    start: { timeoutMs: 20_000 },
    stop: { timeoutMs: 20_000 },
    monitor: { timeoutMs: 20_000, intervalMs: 10_000 },
  },

  async validate(context) {
    validateRouting(parseRouting(context.parameters));
  },

  async monitor(context) {
    if (!pathExists(startedFile(context))) {
      if (isPresumedActive(context) && (await mayHaveRouting(context, parseRouting(context.parameters))))
        throw new AgentError(`${startedFile(context)} is missing, but the routes or rules may still exist`);
      return 'stopped';
    }
    if (context.intervalMs > 0) await addRouting(context, parseRouting(context.parameters));
    return 'running';
  },

  async start(context) {
    // Written first, so that the stop after a failed start removes what was added.
    writeRunFile(startedFile(context), '');
    await addRouting(context, parseRouting(context.parameters), (addedCount) =>
      writeRunFile(startedFile(context), String(addedCount)),
    );
    recordHeld(context.runFolder, context.parameters.name, true);
  },

  async stop(context) {
    const entries = parseRouting(context.parameters);
    const added = unlessAbsent(() => readFileSync(startedFile(context), 'utf8'));
    if (added === undefined) await sweepRouting(context, entries);
    else await deleteRouting(context, entries.slice(0, Number(added || Infinity)));
    recordHeld(context.runFolder, context.parameters.name, false);
    rmSync(startedFile(context), { force: true });
    completedStops.add(context);
  },
});

/** Returns true if the cluster takes the resource to be active here, so that a missing marker may have been lost. */
function isPresumedActive(context: Context): boolean {
  if (context.operation === 'stop') return !completedStops.has(context);
  return context.intervalMs > 0 && context.meta('role')?.toLowerCase() !== 'stopped';
}

/** The file exists while the resource runs. After a failed start it holds the number of entries that were added. */
function startedFile({ runFolder, parameters }: Context): string {
  return join(runFolder, `routes-${encodeURIComponent(parameters.name)}.started`);
}
