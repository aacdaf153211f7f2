import { readFileSync, rmSync } from 'node:fs';
import { isIP } from 'node:net';
import { join } from 'node:path';
import {
  type AgentContext,
  AgentError,
  defineAgent,
  NotConfiguredError,
  parameter,
  pathExists,
} from '@holdfast/agent-sdk';
import { recordHeld, writeRunFile } from '../../shared/processes/run-files.ts';

const PARAMETERS = {
  name: parameter.string({
    text: 'Name by which trackers refer to these routes',
    required: true,
    uniqueGroup: 'name',
  }),
  routes: parameter.string({
    text: 'Routes',
    longText: 'Semicolon-separated routes, each in the syntax of ip route add.',
    default: '',
  }),
  rules: parameter.string({
    text: 'Routing rules',
    longText: 'Semicolon-separated rules, each in the syntax of ip rule add and with a preference.',
    default: '',
  }),
};

type Context = AgentContext<typeof PARAMETERS>;

/** An unassigned routing protocol number. It keeps a stop from deleting an equal route or rule of the host. */
const PROTOCOL = '199';
/** The messages of `ip` for an entry that does not exist, or whose interface, table or next hop does not. */
const GONE = /answers: No such|Cannot find device|does not exist/;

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
    const loose = entriesOf(context).find(
      ({ object, words }) => object === 'rule' && !words.some((each) => /^(pref|priority|order)/.test(each)),
    );
    // The kernel would add such a rule again at each monitor.
    if (loose) throw new NotConfiguredError(`parameter rules: "${loose.words.join(' ')}" has no preference`);
  },

  async monitor(context) {
    if (!pathExists(startedFile(context))) return 'stopped';
    if (context.intervalMs > 0) await addMissing(context);
    return 'running';
  },

  async start(context) {
    // Written first, so that the stop after a failed start removes what was added.
    writeRunFile(startedFile(context), '');
    await addMissing(context);
    recordHeld(context.runFolder, context.parameters.name, true);
  },

  async stop(context) {
    const added = Number(readFileSync(startedFile(context), 'utf8') || Infinity);
    for (const entry of entriesOf(context).slice(0, added).reverse()) {
      const { code, stderr } = await ip(context, entry, 'del');
      if (code !== 0 && !GONE.test(stderr)) throw failure('delete', entry, stderr);
    }
    recordHeld(context.runFolder, context.parameters.name, false);
    rmSync(startedFile(context), { force: true });
  },
});

interface Entry {
  readonly object: 'route' | 'rule';
  readonly words: readonly string[];
}

function entriesOf({ parameters }: Context): Entry[] {
  return (['route', 'rule'] as const).flatMap((object) =>
    parameters[`${object}s`]
      .split(';')
      .filter((text) => text.trim() !== '')
      .map((text) => ({ object, words: text.trim().split(/\s+/) })),
  );
}

/** Adds each entry that does not exist. A route goes before others to the same destination, as in keepalived. */
async function addMissing(context: Context): Promise<void> {
  for (const [index, entry] of entriesOf(context).entries()) {
    const { code, stderr } = await ip(context, entry, entry.object === 'route' ? 'prepend' : 'add');
    if (code === 0 || /File exists/.test(stderr)) continue;
    // A stop could not delete an invalid entry either. A killed `ip` may have added its entry.
    if (context.operation === 'start')
      writeRunFile(startedFile(context), String(code === 128 ? index + 1 : index));
    throw failure('add', entry, stderr);
  }
}

function ip(context: Context, { object, words }: Entry, verb: string) {
  const isIpv6 = words.some((each) => isIP(each.replace(/\/\d+$/, '')) === 6);
  return context.run('ip', [isIpv6 ? '-6' : '-4', object, verb, 'protocol', PROTOCOL, ...words]);
}

function failure(verb: string, { object, words }: Entry, stderr: string): AgentError {
  return new AgentError(`cannot ${verb} the ${object} "${words.join(' ')}": ${stderr.trim() || 'ip failed'}`);
}

/** The file exists while the resource runs. After a failed start it holds the number of entries that were added. */
function startedFile({ runFolder, parameters }: Context): string {
  return join(runFolder, `routes-${encodeURIComponent(parameters.name)}.started`);
}
