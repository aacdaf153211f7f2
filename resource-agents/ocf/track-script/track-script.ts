import { rmSync } from 'node:fs';
import {
  type AgentContext,
  defineAgent,
  NotConfiguredError,
  NotInstalledError,
  parameter,
  SupervisedProcess,
} from '@holdfast/agent-sdk';
import { keeperState, startKeeper } from '../../shared/processes/keeper-process.ts';
import {
  readIfPresent,
  resultFile,
  type ScriptResult,
  writeRunFile,
} from '../../shared/processes/run-files.ts';
import { resolveScript, type Script } from '../../shared/scripts/script.ts';

const reloadable = true;

const PARAMETERS = {
  name: parameter.string({
    text: 'Name by which trackers refer to the script',
    required: true,
    uniqueGroup: 'name',
  }),
  // Not required, because nodes without a command of their own are probed too.
  command: parameter.string({
    text: 'Program and arguments',
    longText: 'The program and its arguments, quoted as in a shell. It exits with 0 if the node is healthy.',
    reloadable,
  }),
  user: parameter.string({
    text: 'USER or USER:GROUP that runs the command',
    longText:
      'USER or USER:GROUP. Default: keepalived_script if it exists, otherwise the user of the daemon.',
    reloadable,
  }),
  secure: parameter.boolean({
    text: 'Refuse a root script that other users can replace',
    default: true,
    reloadable,
  }),
  interval: parameter.time({ text: 'Time between the starts of two runs', default: 1000, reloadable }),
  timeout: parameter.time({
    text: 'Time after which a run fails',
    longText: 'Default: the interval.',
    reloadable,
  }),
  rise: parameter.integer({
    text: 'Consecutive successes after which the script is up',
    default: 1,
    min: 1,
    reloadable,
  }),
  fall: parameter.integer({
    text: 'Consecutive failures after which the script is down',
    default: 1,
    min: 1,
    reloadable,
  }),
  init_fail: parameter.boolean({
    text: 'Whether the script is down until it has risen',
    default: false,
    reloadable,
  }),
  stops_keepalived: parameter.boolean({
    text: 'Whether the command is a shell script that stops keepalived to give up the virtual IP',
    default: false,
    reloadable,
  }),
};

type Context = AgentContext<typeof PARAMETERS>;

/** The settings of the background process that runs the script. */
export interface TrackScriptSettings {
  readonly resultFile: string;
  /** Receives the first result. It is `resultFile` unless that exists already. */
  readonly readyFile: string;
  readonly script: Script;
  readonly intervalMs: number;
  readonly timeoutMs: number;
  readonly rise: number;
  readonly fall: number;
  /** The result before the first run. Without one, the first run decides. */
  readonly firstResult: ScriptResult | undefined;
}

const STOP_GRACE_MS = 2000;

/** Resource agent that runs a health check periodically, as keepalived runs a `vrrp_script`. */
export const trackScript = defineAgent({
  name: 'track-script',
  version: '1.0',
  shortText: 'Periodic health check of a node',
  longText:
    'Runs a command periodically, as keepalived runs a vrrp_script, and passes the result to the ' +
    'ocf:holdfast:tracker resources of the same node. A failing command is not a failure of this resource.',
  parameters: PARAMETERS,
  pidFile: '${HA_RSCTMP}/track-script-${OCF_RESOURCE_INSTANCE}.pid',
  resident: true,
  times: {
    start: { timeoutMs: 60_000 },
    stop: { timeoutMs: 20_000 },
    monitor: { timeoutMs: 20_000, intervalMs: 60_000 },
  },

  async validate(context) {
    requireTiming(context);
  },

  async monitor(context) {
    return keeperState(context);
  },

  async start(context) {
    await startKeeper(context, import.meta.url, await settingsOf(context));
  },

  /** Replaces the background process. The result stays in place, and changes only as `rise` and `fall` allow. */
  async reload(context) {
    requireTiming(context);
    const settings = await settingsOf(context);
    await new SupervisedProcess(context).stop({ graceMs: STOP_GRACE_MS });
    const firstResult = readIfPresent(settings.resultFile) as ScriptResult | undefined;
    const readyFile = context.pidFile.replace(/pid$/, 'ready');
    const resumed: TrackScriptSettings = { ...settings, readyFile, firstResult };
    await startKeeper(context, import.meta.url, resumed);
  },

  async stop(context) {
    await new SupervisedProcess(context).stop({ graceMs: STOP_GRACE_MS });
    rmSync(resultFile(context.runFolder, context.parameters.name), { force: true });
  },
});

function requireTiming({ parameters: { interval, timeout } }: Context): void {
  if (interval <= 0 || (timeout ?? interval) <= 0)
    throw new NotConfiguredError('parameters interval and timeout must be greater than 0');
}

async function settingsOf(context: Context): Promise<TrackScriptSettings> {
  const { name, command, user, secure, interval, timeout, rise, fall, init_fail } = context.parameters;
  if (command === undefined) throw new NotConfiguredError('parameter command is required');
  const readyFile = resultFile(context.runFolder, name);
  const script = await resolveScript(context, command, user, secure).catch((error: unknown) => {
    if (!(error instanceof NotInstalledError)) throw error;
    // keepalived ignores such a script. The failed start makes that visible in the status.
    writeRunFile(readyFile, 'disabled' satisfies ScriptResult);
    throw new NotInstalledError(`the check is ignored on this node: ${error.message}`);
  });
  const timing = { intervalMs: interval, timeoutMs: timeout ?? interval };
  const stopsKeepalived = context.parameters.stops_keepalived;
  // Without bash, every run would fail, and a small weight would hide that.
  if (stopsKeepalived) await resolveScript(context, 'bash', user, false);
  return {
    readyFile,
    resultFile: readyFile,
    script: { ...script, stopsKeepalived },
    ...timing,
    rise,
    fall,
    firstResult: init_fail ? 'down' : undefined,
  };
}
