import { randomUUID } from 'node:crypto';
import { rmSync } from 'node:fs';
import {
  type AgentContext,
  AgentError,
  defineAgent,
  EXIT_CODE,
  NotConfiguredError,
  NotInstalledError,
  parameter,
  SupervisedProcess,
} from '@holdfast/agent-sdk';
import { FAILING_CHECKS_PREFIX } from '@holdfast/protocol';
import { canonicalAddress } from '../../shared/network/network.ts';
import { keeperState, startKeeper } from '../../shared/processes/keeper-process.ts';
import { heldFile, readIfPresent, writeRunFile } from '../../shared/processes/run-files.ts';
import { ReplaceableScriptError, resolveScript, type Script } from '../../shared/scripts/script.ts';
import { parseTracks, type Track } from './tracks.ts';

const reloadable = true;
const script = (when: string) => parameter.string({ text: `Command to run ${when}`, reloadable });
const user = (name: string) => parameter.string({ text: `USER or USER:GROUP that runs ${name}`, reloadable });

const PARAMETERS = {
  attribute: parameter.string({
    text: 'Node attribute that receives the score',
    longText: 'Node attribute that receives the change of the priority, or -INFINITY during a fault.',
    uniqueGroup: 'attribute',
  }),
  priority: parameter.integer({
    text: 'Configured priority of this node',
    default: 100,
    min: 1,
    max: 255,
    reloadable,
  }),
  track: parameter.string({
    text: 'Tracked scripts, interfaces and files',
    longText: 'Semicolon-separated entries of the form script|interface|file NAME [weight N] [reverse].',
    default: '',
    reloadable,
  }),
  holds: parameter.string({
    text: 'Resources that make this node the master',
    longText:
      'Space-separated names of ocf:holdfast:addresses and ocf:holdfast:routes resources, and addresses of ' +
      'ocf:holdfast:vip resources.',
    default: '',
    reloadable,
  }),
  preempt_delay: parameter.time({
    text: 'Time for which a recovered node does not preempt',
    default: 0,
    reloadable,
  }),
  dampen: parameter.time({
    text: 'Time for which a new score waits for those of the other nodes',
    longText: 'A fault that all nodes notice within this time then moves nothing.',
    default: 0,
    reloadable,
  }),
  nopreempt: parameter.boolean({ text: 'Whether this node never preempts', default: false, reloadable }),
  name: parameter.string({ text: 'Name that is passed to the notify command', default: '', reloadable }),
  kind: parameter.select(['INSTANCE', 'GROUP'], {
    text: 'Kind passed to the notify command',
    default: 'INSTANCE',
    reloadable,
  }),
  notify_master: script('when this node has acquired everything in holds'),
  notify_master_user: user('notify_master'),
  notify_backup: script('when this node is healthy and holds nothing'),
  notify_backup_user: user('notify_backup'),
  notify_fault: script('when this node has a fault and holds nothing'),
  notify_fault_user: user('notify_fault'),
  notify_stop: script('when the tracker stops'),
  notify_stop_user: user('notify_stop'),
  notify: script('at every change, with the kind, name, state and priority as further arguments'),
  notify_user: user('notify'),
  notify_timeout: parameter.time({
    text: 'Time for which the next notify script waits for the previous one',
    default: 60_000,
    reloadable,
  }),
  secure: parameter.boolean({
    text: 'Refuse root scripts that other users can replace',
    default: true,
    reloadable,
  }),
};

type Context = AgentContext<typeof PARAMETERS>;

const SCRIPTS = ['notify_master', 'notify_backup', 'notify_fault', 'notify_stop', 'notify'] as const;

export interface TrackerSettings {
  /** The keeper writes `version` to this file when the settings are in effect. */
  readonly readyFile: string;
  readonly version: string;
  /** The file through which a reload passes new settings. */
  readonly reloadFile: string;
  readonly runFolder: string;
  readonly attribute: string | undefined;
  readonly priority: number;
  readonly tracks: readonly Track[];
  readonly heldFiles: readonly string[];
  readonly preemptDelayMs: number;
  readonly noPreempt: boolean;
  readonly dampenMs: number;
  readonly notifyTimeoutMs: number;
  readonly name: string;
  readonly kind: string;
  /** The notify scripts by parameter name. */
  readonly scripts: Readonly<Record<string, Script>>;
}

/** Time that the stop scripts may take. */
const STOP_GRACE_MS = 10_000;

/** Resource agent that computes a node's priority and runs notify scripts, as a VRRP instance of keepalived does. */
export const tracker = defineAgent({
  name: 'tracker',
  version: '1.0',
  shortText: 'Priority and notify scripts of a virtual IP',
  longText:
    'Follows scripts, interfaces and files as a VRRP instance of keepalived does, and publishes their effect as a ' +
    'node attribute for a location rule. Runs notify scripts when the node becomes master or backup, or has a fault.',
  parameters: PARAMETERS,
  pidFile: '${HA_RSCTMP}/tracker-${OCF_RESOURCE_INSTANCE}.pid',
  resident: true,
  times: {
    start: { timeoutMs: 60_000 },
    stop: { timeoutMs: 60_000 },
    monitor: { timeoutMs: 20_000, intervalMs: 60_000 },
  },

  async validate(context) {
    tracksOf(context);
  },

  async monitor(context) {
    const state = keeperState(context);
    const refusal =
      state === 'running' && context.intervalMs > 0 && readIfPresent(fileOf(context, 'refusal'));
    // A failure would take the virtual IP away, and a line in the log would go unnoticed.
    if (refusal) throw new AgentError(refusal, EXIT_CODE.degraded);
    return state;
  },

  start: startTracker,

  async reload(context) {
    const settings = await settingsOf(context);
    // The arguments of a script may contain a password.
    writeRunFile(settings.reloadFile, JSON.stringify(settings), 0o600);
    const isApplied = await context.waitUntil(
      () => keeperState(context) === 'running' && readIfPresent(settings.readyFile) === settings.version,
    );
    if (!isApplied) throw new AgentError('the background process did not apply the change in time');
  },

  async stop(context) {
    await new SupervisedProcess(context).stop({ graceMs: STOP_GRACE_MS });
    for (const suffix of ['reload', 'refusal']) rmSync(fileOf(context, suffix), { force: true });
    const { attribute } = context.parameters;
    if (attribute === undefined) return;
    // A failed stop would get the node fenced, which a stale score does not justify.
    for (const [name = '', ...more] of [[attribute], [`${FAILING_CHECKS_PREFIX}${attribute}`, '--private']]) {
      const { code, stderr } = await context.run('attrd_updater', ['--name', name, '--delete', ...more]);
      if (code !== 0) context.log('warn', `cannot delete the node attribute ${name}: ${stderr.trim()}`);
    }
  },
});

async function startTracker(context: Context): Promise<void> {
  rmSync(fileOf(context, 'reload'), { force: true });
  await startKeeper(context, import.meta.url, await settingsOf(context));
}

async function settingsOf(context: Context): Promise<TrackerSettings> {
  const { parameters, runFolder } = context;
  const { attribute, priority, holds, preempt_delay, nopreempt, notify_timeout, name, kind } = parameters;
  const held = holds.split(/\s+/).filter((each) => each !== '');
  return {
    readyFile: fileOf(context, 'ready'),
    version: randomUUID(),
    reloadFile: fileOf(context, 'reload'),
    runFolder,
    attribute,
    priority,
    tracks: tracksOf(context),
    heldFiles: held.map((each) => heldFile(runFolder, canonicalAddress(each) ?? each)),
    preemptDelayMs: preempt_delay,
    noPreempt: nopreempt,
    dampenMs: parameters.dampen,
    notifyTimeoutMs: notify_timeout,
    name,
    kind,
    scripts: await scriptsOf(context),
  };
}

function fileOf({ pidFile }: Context, extension: string): string {
  return pidFile.replace(/pid$/, extension);
}

function tracksOf({ parameters: { track } }: Context): Track[] {
  const tracks = parseTracks(track);
  if (tracks !== undefined) return tracks;
  throw new NotConfiguredError(`parameter track: "${track}" is not a list of KIND NAME [weight N] [reverse]`);
}

/** Returns the notify scripts that can be run. Like keepalived, the tracker continues without the others. */
async function scriptsOf(context: Context): Promise<Record<string, Script>> {
  const { parameters } = context;
  const scripts: Record<string, Script> = {};
  rmSync(fileOf(context, 'refusal'), { force: true });
  for (const name of SCRIPTS) {
    const command = parameters[name];
    if (command === undefined) continue;
    try {
      scripts[name] = await resolveScript(context, command, parameters[`${name}_user`], parameters.secure);
    } catch (error) {
      if (!(error instanceof NotInstalledError)) throw error;
      const problem = `${name} is ignored on this node: ${error.message}`;
      context.log('error', problem);
      if (error instanceof ReplaceableScriptError) writeRunFile(fileOf(context, 'refusal'), problem);
    }
  }
  return scripts;
}
