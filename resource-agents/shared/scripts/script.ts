import { type ChildProcess, spawn } from 'node:child_process';
import { type AgentContext, NotInstalledError } from '@holdfast/agent-sdk';
import { isReplaceable } from '@holdfast/executor/host';
import { KEEPALIVED_STOP } from '@holdfast/protocol';

/** A command, with the user and the only group that it runs as. */
export interface Script {
  /** A program and its arguments, quoted as in a shell. */
  readonly command: string;
  readonly uid: number;
  readonly gid: number;
  /** Whether it is a shell script that ends with `RESIGN_SIGNAL` instead of stopping keepalived. */
  readonly stopsKeepalived?: boolean;
}

export class ReplaceableScriptError extends NotInstalledError {}

/** The user that keepalived runs scripts as, if it exists and no other is configured. */
const DEFAULT_USER = 'keepalived_script';

/** The program replaces the shell and comes from the environment, so `pgrep -f` finds no parent with its arguments. */
const EXEC = 'line=$HOLDFAST_SCRIPT; unset HOLDFAST_SCRIPT; eval "exec $line \\"\\$@\\""';
/** The signal with which a script ends where it would stop keepalived. */
export const RESIGN_SIGNAL = 'SIGUSR1';
/**
 * Runs a shell script with bash, whose DEBUG trap sees each command before it runs, however the script sets its PATH.
 * Commands that do not name keepalived are not matched, which preserves the script's BASH_REMATCH.
 */
const INTERCEPT = `eval "set -- $HOLDFAST_SCRIPT"; unset HOLDFAST_SCRIPT
case \${1##*/} in sh|bash|dash) shift;; esac
BASH_ENV=/dev/fd/3 exec bash "$@" 3<<END
$HOLDFAST_TRAP
END`;
const TRAP = `holdfast_stop='${KEEPALIVED_STOP}'; unset BASH_ENV HOLDFAST_TRAP; set -T
trap 'if [[ $BASH_COMMAND == *keepalived* && $BASH_COMMAND =~ $holdfast_stop ]]
then builtin kill -${RESIGN_SIGNAL} $$; exit 1; fi' DEBUG`;
/** Prints the path of the program, and fails if the user cannot run it. */
const FIND = `eval "set -- $HOLDFAST_SCRIPT"
case $1 in */*) test -f "$1" && test -x "$1" && printf %s "$1"; exit;; esac
IFS=:; for each in $PATH; do test -f "$each/$1" && test -x "$each/$1" && printf %s "$each/$1" && exit; done; exit 1`;

/**
 * Resolves the user of a command, and makes the checks that keepalived makes before it accepts a script.
 * @param user `USER` or `USER:GROUP`
 * @param isSecure whether to refuse a root script that another user can replace
 * @throws NotInstalledError if keepalived would not run the script
 */
export async function resolveScript(
  context: AgentContext,
  command: string,
  user: string | undefined,
  isSecure: boolean,
): Promise<Script> {
  const script = { command, ...(await resolveUser(context, user)) };
  // A lone redirection, such as `</dev/tcp/HOST/PORT`, has no program.
  if (/^[<>]/.test(command)) return script;
  const options = { ...idsOf(script), cwd: '/', env: { HOLDFAST_SCRIPT: command } };
  const { code, stdout: path } = await context.run('/bin/sh', ['-c', FIND], options);
  // The arguments may contain a password, so messages name only the program.
  const [program] = command.split(' ');
  if (code === 1) throw new NotInstalledError(`${program} is missing, or its user cannot run it`);
  if (code !== 0) throw new Error(`cannot look up ${program}: the shell exited with code ${code}`);
  if (isSecure && (script.uid === 0 || script.gid === 0) && (await isReplaceable(path)))
    throw new ReplaceableScriptError(
      `${program} would run as root, but another user can replace it; correct that, or set secure=false`,
    );
  return script;
}

/** Starts a script in its own process group. It inherits only `PATH`, so a stop spares a daemon that it starts. */
export function spawnScript(script: Script, args: readonly string[] = []): ChildProcess {
  return spawn('/bin/sh', ['-c', script.stopsKeepalived ? INTERCEPT : EXEC, 'sh', ...args], {
    ...idsOf(script),
    cwd: '/',
    env: {
      PATH: process.env.PATH,
      HOLDFAST_SCRIPT: script.command,
      ...(script.stopsKeepalived && { HOLDFAST_TRAP: TRAP }),
    },
    stdio: 'ignore',
    detached: true,
  });
}

function idsOf({ uid, gid }: Script): { uid?: number; gid?: number } {
  return uid === process.getuid?.() && gid === process.getgid?.() ? {} : { uid, gid };
}

async function resolveUser(
  context: AgentContext,
  user: string | undefined,
): Promise<{ uid: number; gid: number }> {
  const [name = '', group] = (user ?? DEFAULT_USER).split(':');
  const account = await lookUp(context, 'passwd', name);
  if (account === undefined) {
    if (user !== undefined) throw new NotInstalledError(`user ${name} does not exist on this node`);
    return { uid: process.getuid?.() ?? 0, gid: process.getgid?.() ?? 0 };
  }
  const gid = group === undefined ? account[3] : (await lookUp(context, 'group', group))?.[2];
  if (gid === undefined) throw new NotInstalledError(`group ${group} does not exist on this node`);
  return { uid: Number(account[2]), gid: Number(gid) };
}

/** Returns the fields of a user or group. A failed lookup throws, because it must not make a script run as root. */
async function lookUp(context: AgentContext, database: string, name: string): Promise<string[] | undefined> {
  const { code, stdout } = await context.run('getent', [database, '--', name]);
  if (code === 2) return undefined;
  if (code !== 0) throw new Error(`getent ${database} ${name} exited with code ${code}`);
  return stdout.trim().split(':');
}
