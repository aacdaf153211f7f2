import {
  closeSync,
  constants,
  fstatSync,
  openSync,
  readFileSync,
  readlinkSync,
  realpathSync,
  statSync,
  writeSync,
} from 'node:fs';
import { Socket } from 'node:net';
import { basename, dirname, join, resolve } from 'node:path';
import type { CommandCall, ToolResult } from '@holdfast/pacemaker-tools';
import { CALLS, CALLS_DESCRIPTOR, CLIENT, DELEGATE_TO_CLI, REPLY_DESCRIPTOR } from './command-directory.ts';

/** The number of bytes that can be written to an empty pipe without blocking (PIPE_BUF). */
const PIPE_BUF_BYTES = 4096;
/** The caller's environment variables that commands use. */
const VARIABLES = ['OCF_RESOURCE_INSTANCE', 'OCF_RESKEY_CRM_meta_on_node', 'DRBD_RESOURCE', 'TZ'] as const;

/** A process that has invoked a command and is waiting for the reply. */
export interface Caller {
  /** The command and its arguments; undefined if they could not be determined. */
  readonly call: CommandCall | undefined;
  /** File descriptor of the reply pipe, open until the reply is written. */
  readonly answerTo: number;
}

/** Reads a caller's command from /proc. Returns undefined if it has exited or is not one of our callers. */
export function findCaller(pid: string, directory: string, procDirectory = '/proc'): Caller | undefined {
  if (!/^\d+$/.test(pid)) return undefined;
  const process = join(procDirectory, pid);
  const answerTo = openReplyPipe(process, directory);
  return answerTo === undefined ? undefined : { call: readCall(process, directory), answerTo };
}

/** Opens a caller's reply pipe. The PID may have been reused, so the process must have the call FIFO open. */
function openReplyPipe(process: string, directory: string): number | undefined {
  try {
    const calls = statSync(join(directory, CALLS));
    const held = statSync(`${process}/fd/${CALLS_DESCRIPTOR}`);
    if (held.ino !== calls.ino || held.dev !== calls.dev) return undefined;
    const path = `${process}/fd/${REPLY_DESCRIPTOR}`;
    const answerTo = openSync(path, constants.O_WRONLY | constants.O_NONBLOCK);
    if (fstatSync(answerTo).isFIFO()) return answerTo;
    closeSync(answerTo);
  } catch {
    // The caller was killed in the meantime.
  }
  return undefined;
}

function readCall(process: string, directory: string): CommandCall | undefined {
  try {
    const [, script = '', ...args] = readFileSync(`${process}/cmdline`, 'utf8').split('\0');
    if (!isCommand(resolve(readlinkSync(`${process}/cwd`), script), directory)) return undefined;
    const environment = readEnvironment(readFileSync(`${process}/environ`, 'utf8'));
    return { program: basename(script), args: args.slice(0, -1), environment };
  } catch {
    return undefined;
  }
}

/** Returns whether a script is one of our commands, or a symlink to one for agents that use absolute paths. */
function isCommand(script: string, directory: string): boolean {
  return dirname(script) === directory || realpathSync(script) === realpathSync(join(directory, CLIENT));
}

function readEnvironment(text: string): CommandCall['environment'] {
  const environment: Record<string, string> = {};
  for (const entry of text.split('\0')) {
    const name = VARIABLES.find((each) => entry.startsWith(`${each}=`));
    if (name) environment[name] = entry.slice(name.length + 1);
  }
  return environment;
}

/** Writes the reply to a caller and closes its pipe. */
export function replyToCaller({ answerTo }: Caller, answer: ToolResult): void {
  const { code, stdout, stderr, report, apart, isPrivate } = answer;
  const lines = (text: string) => text.split('\n').length - 1;
  const head = [
    apart ? DELEGATE_TO_CLI : code,
    lines(stderr),
    lines(stdout),
    Buffer.byteLength(stdout),
    report?.everySeconds ?? (isPrivate ? 'private' : ''),
  ];
  const files = report ? `${report.file}\n${report.pidFile}\n` : '';
  const text = Buffer.from(`${head.join(' ')}\n${stderr}${files}${stdout}`);
  if (text.length > PIPE_BUF_BYTES) {
    const pipe = new Socket({ fd: answerTo, readable: false, writable: true });
    pipe.on('error', () => pipe.destroy());
    pipe.end(text);
    return;
  }
  try {
    writeSync(answerTo, text);
  } catch {
    // The caller has exited.
  }
  closeSync(answerTo);
}
