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
import type { CommandAnswer, CommandCall } from '@holdfast/pacemaker-tools';
import { ANSWER_DESCRIPTOR, APART, CALLS, CALLS_DESCRIPTOR, CLIENT } from './command-folder.ts';

/** A pipe takes so many bytes at once, whoever reads it. */
const AT_ONCE_BYTES = 4096;
/** Variables of their caller's environment that commands look at. */
const VARIABLES = ['OCF_RESOURCE_INSTANCE', 'OCF_RESKEY_CRM_meta_on_node', 'TZ'] as const;

/** A process that has called a command and waits for the answer. */
export interface Caller {
  /** Undefined: it cannot be told what it asks for. */
  readonly call: CommandCall | undefined;
  /** Open until the answer is written. */
  readonly answerTo: number;
}

/** Finds out what a process asks for. Undefined: it has ended, or does not wait for an answer from this folder. */
export function findCaller(pid: string, folder: string, procFolder = '/proc'): Caller | undefined {
  if (!/^\d+$/.test(pid)) return undefined;
  const process = join(procFolder, pid);
  const answerTo = openAnswer(process, folder);
  return answerTo === undefined ? undefined : { call: readCall(process, folder), answerTo };
}

/** Only who has the pipe of calls open waits: another process may have got the number of one that was killed. */
function openAnswer(process: string, folder: string): number | undefined {
  try {
    const calls = statSync(join(folder, CALLS));
    const held = statSync(`${process}/fd/${CALLS_DESCRIPTOR}`);
    if (held.ino !== calls.ino || held.dev !== calls.dev) return undefined;
    const path = `${process}/fd/${ANSWER_DESCRIPTOR}`;
    const answerTo = openSync(path, constants.O_WRONLY | constants.O_NONBLOCK);
    if (fstatSync(answerTo).isFIFO()) return answerTo;
    closeSync(answerTo);
  } catch {
    // It was killed meanwhile: nobody waits any more.
  }
  return undefined;
}

function readCall(process: string, folder: string): CommandCall | undefined {
  try {
    const [, script = '', ...args] = readFileSync(`${process}/cmdline`, 'utf8').split('\0');
    if (!isCommand(resolve(readlinkSync(`${process}/cwd`), script), folder)) return undefined;
    const environment = readEnvironment(readFileSync(`${process}/environ`, 'utf8'));
    return { program: basename(script), args: args.slice(0, -1), environment };
  } catch {
    return undefined;
  }
}

/** Also by a link from elsewhere, as for agents that name a command with its whole path. */
function isCommand(script: string, folder: string): boolean {
  return dirname(script) === folder || realpathSync(script) === join(realpathSync(folder), CLIENT);
}

function readEnvironment(text: string): CommandCall['environment'] {
  const environment: Record<string, string> = {};
  for (const entry of text.split('\0')) {
    const name = VARIABLES.find((each) => entry.startsWith(`${each}=`));
    if (name) environment[name] = entry.slice(name.length + 1);
  }
  return environment;
}

/** Gives a caller its answer and lets go of it. */
export function answerCaller({ answerTo }: Caller, answer: CommandAnswer): void {
  const { code, stdout, stderr, report, apart } = answer;
  const lines = (text: string) => text.split('\n').length - 1;
  const head = [
    apart ? APART : code,
    lines(stderr),
    lines(stdout),
    Buffer.byteLength(stdout),
    report?.everySeconds ?? '',
  ];
  const files = report ? `${report.file}\n${report.pidFile}\n` : '';
  const text = Buffer.from(`${head.join(' ')}\n${stderr}${files}${stdout}`);
  if (text.length > AT_ONCE_BYTES) {
    const pipe = new Socket({ fd: answerTo, readable: false, writable: true });
    pipe.on('error', () => pipe.destroy());
    pipe.end(text);
    return;
  }
  try {
    writeSync(answerTo, text);
  } catch {
    // The same: it has ended.
  }
  closeSync(answerTo);
}
