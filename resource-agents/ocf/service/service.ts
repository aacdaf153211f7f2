import { existsSync } from 'node:fs';
import { join } from 'node:path';
import {
  type AgentContext,
  AgentError,
  ArgumentError,
  defineAgent,
  EXIT_CODE,
  findProcess,
  type Identity,
  identityOfUser,
  NotConfiguredError,
  PermissionError,
  parameter,
  SupervisedProcess,
} from '@holdfast/agent-sdk';
import { invalidCheckIn, problemToReport, serviceProblem, unsafeCheck } from '@holdfast/executor/host';
import { watchForErrorLine } from './startup-output.ts';

/** The error line of the command that a start has run. That action ends with a monitor. */
const startupErrors = new WeakMap<object, () => string | undefined>();

const STOP_SIGNALS = ['TERM', 'INT', 'QUIT', 'HUP', 'USR1', 'USR2', 'KILL'] as const;

const PARAMETERS = {
  command: parameter.string({
    text: 'Command to run',
    longText: 'The command to run with /bin/sh -c. It must stay in the foreground.',
    required: true,
  }),
  directory: parameter.string({ text: 'Working directory', default: '/' }),
  environment: parameter.string({
    text: 'Environment',
    longText:
      'Environment variables for the command, as space-separated NAME=VALUE pairs. Values cannot contain spaces.',
    default: '',
  }),
  user: parameter.string({
    text: 'User',
    longText:
      'User to run the command as. Default: the user of the cluster daemon. Any other user requires the daemon to ' +
      'run as root.',
  }),
  pidfile: parameter.string({
    text: 'PID file',
    longText:
      'File that records the process ID. Default: a file named after the resource in the runtime directory.',
    uniqueGroup: 'pidfile',
  }),
  logfile: parameter.string({
    text: 'Log file',
    longText:
      'File that receives the output of the command. Default: a file named after the resource in the runtime ' +
      'directory, which Holdfast limits to about 1 MiB.',
  }),
  ready_command: parameter.string({
    text: 'Readiness check command',
    longText:
      'A command that exits with 0 when the service is ready. The start and each monitor run it with /bin/sh, as ' +
      'ready_user.',
  }),
  ready_user: parameter.string({
    text: 'User of the readiness check command',
    longText: 'User to run ready_command as. Default: the user of the command.',
  }),
  ready_tcp: parameter.string({
    text: 'TCP readiness check',
    longText: 'HOST:PORT that must accept connections.',
  }),
  ready_http: parameter.string({
    text: 'HTTP readiness check',
    longText:
      'An http:// or https:// URL that must return a status from 200 to 399. Certificates are not verified.',
  }),
  ready_timeout: parameter.time({ text: 'Timeout of one readiness check', default: 5000 }),
  stop_signal: parameter.string({
    text: 'Signal that stops the command',
    longText: `One of ${STOP_SIGNALS.join(', ')}.`,
    default: 'TERM',
  }),
  stop_timeout: parameter.time({
    text: 'Time between the stop signal and SIGKILL',
    longText:
      'How long the command may take to exit after the stop signal. It is then killed with all its child ' +
      'processes. Default and upper limit: the timeout of the stop operation, less a few seconds.',
  }),
};

type Context = AgentContext<typeof PARAMETERS>;

/** Part of the stop timeout reserved for SIGKILL and the final check. */
const KILL_RESERVE_MS = 3000;

/** Resource agent that runs any command as a supervised background process. */
export const service = defineAgent({
  name: 'service',
  version: '1.0',
  shortText: 'Any command as a service',
  longText:
    'Runs a command in the background, monitors its process, and checks its readiness with a command, a TCP ' +
    'connection or an HTTP request. The start completes when the service is ready. The stop terminates the ' +
    'process and all its child processes. Does not require root.',
  parameters: PARAMETERS,
  pidFile: '${OCF_RESKEY_pidfile:-${HA_RSCTMP}/service-${OCF_RESOURCE_INSTANCE}.pid}',
  resident: true,
  times: {
    start: { timeoutMs: 20_000 },
    stop: { timeoutMs: 20_000 },
    monitor: { timeoutMs: 20_000, intervalMs: 10_000 },
  },

  async validate(context) {
    const { directory } = context.parameters;
    requireValidChecks(context);
    serviceEnvironment(context);
    stopSignalOf(context);
    if (!existsSync(directory)) {
      throw new ArgumentError(`the working directory ${directory} does not exist on this node`);
    }
    const { user, ready_user } = context.parameters;
    await Promise.all([user, ready_user].map(identityOf));
    const program = /^(?:exec +)?(\/[\w./+-]+)(?: |$)/.exec(context.parameters.command)?.[1];
    if (context.operation === 'validate-all' && program !== undefined && !existsSync(program))
      throw new ArgumentError(`the program ${program} does not exist on this node`);
  },

  async monitor(context) {
    const supervised = new SupervisedProcess(context);
    if (supervised.find() === undefined) {
      const strays = supervised.strays();
      // A clean stop removes the pid file, so a leftover file means that the command exited by itself.
      if (strays.length === 0 && context.operation === 'monitor' && existsSync(context.pidFile))
        throw new AgentError(`the command has exited; see ${logFileOf(context)}`, EXIT_CODE.notRunning);
      const errorLine = strays.length === 0 ? startupErrors.get(context)?.() : undefined;
      if (errorLine !== undefined) throw new AgentError(exitedMessage(context, errorLine));
      if (strays.length === 0) return 'stopped';
      throw new AgentError(
        `the main process has exited, but child processes are still running: ${strays.join(' ')}`,
      );
    }
    const problem = await readinessProblem(context);
    if (problem !== undefined) throw new AgentError(`readiness check failed: ${problem}`);
    return 'running';
  },

  async start(context) {
    // The command may run the same program as the check.
    const unsafe = await unsafeRootCheck(context);
    if (unsafe) throw new AgentError(unsafe.stderr);
    const supervised = new SupervisedProcess(context);
    const startupError = watchForErrorLine(logFileOf(context));
    startupErrors.set(context, startupError);
    await supervised.start({
      command: '/bin/sh',
      args: ['-c', context.parameters.command],
      cwd: context.parameters.directory,
      env: serviceEnvironment(context),
      logFile: logFileOf(context),
      ...(await identityOf(context.parameters.user)),
    });
    const pid = supervised.find()?.pid;
    let problem: string | undefined;
    const serves = await context.waitUntil(async () => {
      if (pid === undefined || findProcess(pid) === undefined)
        throw new AgentError(exitedMessage(context, startupError()));
      const { remainingMs } = context;
      const latest = await readinessProblem(context);
      if (latest !== undefined) problem = problemToReport(problem, latest, remainingMs);
      return latest === undefined;
    });
    if (!serves) throw new AgentError(`timed out waiting for the service to become ready: ${problem}`);
  },

  async stop(context) {
    const { remainingMs, parameters } = context;
    const availableMs = Math.max(remainingMs - KILL_RESERVE_MS, remainingMs / 2);
    const graceMs = Math.min(parameters.stop_timeout ?? availableMs, availableMs);
    await new SupervisedProcess(context).stop({ signal: stopSignalOf(context), graceMs });
  },
});

function stopSignalOf(context: Context): NodeJS.Signals {
  const { stop_signal } = context.parameters;
  const found = STOP_SIGNALS.find((name) => name === stop_signal.replace(/^SIG/, ''));
  if (found === undefined && context.operation !== 'stop')
    throw new NotConfiguredError(`parameter stop_signal: unknown signal "${stop_signal}"`);
  return `SIG${found ?? 'TERM'}`;
}

function exitedMessage(context: Context, errorLine: string | undefined): string {
  if (errorLine !== undefined) return `${errorLine}; the command exited during startup`;
  return `the command exited during startup; see ${logFileOf(context)}`;
}

function logFileOf(context: Context): string {
  return context.parameters.logfile ?? join(context.runFolder, `service-${context.instance}.log`);
}

/** Builds the command's environment: the OCF variables are removed, and its resource and node names added. */
function serviceEnvironment(context: Context): Record<string, string | undefined> {
  const inherited = Object.entries(context.environment).filter(([name]) => !/^(OCF_|HA_|PCMK_)/.test(name));
  const own = context.parameters.environment.split(/\s+/).filter((each) => each !== '');
  return {
    ...Object.fromEntries(inherited),
    HOLDFAST_RESOURCE: context.instance,
    ...(context.nodeName === undefined ? {} : { HOLDFAST_NODE: context.nodeName }),
    ...Object.fromEntries(
      own.map((each) => {
        const equals = each.indexOf('=');
        if (equals < 1) throw new NotConfiguredError(`parameter environment: "${each}" is not NAME=VALUE`);
        return [each.slice(0, equals), each.slice(equals + 1)];
      }),
    ),
  };
}

async function identityOf(user: string | undefined): Promise<Identity> {
  if (user === undefined) return {};
  const identity = await identityOfUser(user);
  if (identity.uid === process.getuid?.()) return {};
  if (process.getuid?.() !== 0)
    throw new PermissionError(`running the command as ${user} requires the daemon to run as root`);
  return identity;
}

/** Returns the refusal of a check that would run as root without being asked to, and that another user can replace. */
async function unsafeRootCheck({ parameters }: Context): ReturnType<typeof unsafeCheck> {
  const { user, ready_user, ready_command } = parameters;
  const isRoot = ready_command && ready_user === undefined && (await identityOf(user)).uid === undefined;
  return isRoot ? unsafeCheck(parameters) : undefined;
}

function readinessProblem(context: Context): Promise<string | undefined> {
  requireValidChecks(context);
  const timeoutMs = Math.max(1, Math.min(context.parameters.ready_timeout, context.remainingMs));
  const { user, ready_user = user } = context.parameters;
  return serviceProblem(context.parameters, timeoutMs, async (file, args, env) => {
    const identity = await identityOf(ready_user);
    const unsafe = await unsafeRootCheck(context);
    if (unsafe) return unsafe;
    const { code, stderr } = await context.run(file, args, {
      timeoutMs,
      env,
      ...identity,
    });
    // A check that lacks a permission seldom says whose.
    return {
      code,
      stderr: ready_user === undefined ? stderr : `as ${ready_user} (see ready_user): ${stderr}`,
    };
  });
}

function requireValidChecks({ parameters }: Context): void {
  const problem = invalidCheckIn(parameters);
  if (problem !== undefined) throw new NotConfiguredError(problem);
}
