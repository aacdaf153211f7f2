import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { type AgentContext, defineAgent, parameter, pathExists } from '@holdfast/agent-sdk';
import {
  addRouting,
  deleteRouting,
  parseRouting,
  routingParameters,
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
    if (!pathExists(startedFile(context))) return 'stopped';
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
    const added = Number(readFileSync(startedFile(context), 'utf8') || Infinity);
    await deleteRouting(context, parseRouting(context.parameters).slice(0, added));
    recordHeld(context.runFolder, context.parameters.name, false);
    rmSync(startedFile(context), { force: true });
  },
});

/** The file exists while the resource runs. After a failed start it holds the number of entries that were added. */
function startedFile({ runFolder, parameters }: Context): string {
  return join(runFolder, `routes-${encodeURIComponent(parameters.name)}.started`);
}
