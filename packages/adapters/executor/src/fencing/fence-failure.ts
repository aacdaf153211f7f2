import { isTrue } from '@holdfast/model';
import type { FenceRun } from '@holdfast/ports';

type Device = Pick<FenceRun, 'agent' | 'parameters'>;

/** The timestamp and level with which the agents' shared library (fencing.py) starts a log record. */
const RECORD_START = /^(?=\d{4}-\d\d-\d\d [\d:,]+ [A-Z]+: )/m;
const RECORD_PREFIX = /^[\d-]+ [\d:,]+ ([A-Z]+): /;
/** The library's pointer to the usage, and a shell's notice that a timeout has ended its child. */
const NOISE = /^(Please use '-h' for usage|Terminated$)/;
/** Python's warning about the agent's own source, with the line that it quotes. */
const PYTHON_WARNING = /^\S+:\d+: (Deprecation|Syntax)Warning: .*(\n {2}.*)?/gm;
const MAX_REASON_CHARS = 800;

const MISSING_PROGRAM = /not found or not accessible|Unable to run |command not found|No module named/i;
const NO_CREDENTIALS = /You have to (set|enter) (login|password)|correct privileges|Unauthorized/i;
const NO_ADDRESS =
  /You have to enter fence address|Connection (timed out|refused)|No route to host|resolve host/i;
const NO_LOGIN = /Unable to connect\/login/i;
const NO_STATUS = /Unable to obtain correct plug status/i;

/** The agents that call ipmitool, which hide its errors. Only some of them use IPMI 2.0 by default. */
const IPMI = /^fence_(ipmilan(plus)?|idrac|imm|ilo[345])$/;
const IPMI_1_5 = /^fence_(ipmilan|idrac|imm)$/;

/** Returns an agent's error lines as one line, followed by the likely cause. Empty if it printed no error. */
export function explainFailure(
  output: { readonly stdout: string; readonly stderr: string },
  device: Device,
): string {
  // Some agents print errors to stderr, others to stdout.
  const text = errorLines(output.stderr) || errorLines(output.stdout);
  const hint = hintFor(text, device);
  return hint === undefined ? text : `${text} (${hint})`;
}

/** Cuts the middle out of a long reason. Remove secrets first, because a part of one would not be recognized. */
export function shortenReason(reason: string): string {
  const half = MAX_REASON_CHARS / 2;
  if (reason.length <= MAX_REASON_CHARS) return reason;
  return `${reason.slice(0, half)} ... ${reason.slice(-half)}`.toWellFormed();
}

function errorLines(output: string): string {
  const lines = output
    .replace(PYTHON_WARNING, '')
    .split(RECORD_START)
    .filter((record) => !['DEBUG', 'INFO'].includes(RECORD_PREFIX.exec(record)?.[1] ?? ''))
    .flatMap((record) => record.replace(RECORD_PREFIX, '').split('\n'))
    .map((line) => line.trim());
  return [...new Set(lines)].filter((line) => line !== '' && !NOISE.test(line)).join('; ');
}

function hintFor(text: string, { agent, parameters }: Device): string | undefined {
  if (MISSING_PROGRAM.test(text)) return 'install the missing program or module on every node';
  if (IPMI.test(agent) && [NO_STATUS, NO_ADDRESS].some((pattern) => pattern.test(text))) {
    const lacksLanplus = IPMI_1_5.test(agent) && !isTrue(parameters.lanplus);
    return `check ip, username and password${lacksLanplus ? '; most controllers also need lanplus=1' : ''}`;
  }
  if (NO_CREDENTIALS.test(text)) return 'check the credentials';
  if (NO_ADDRESS.test(text)) return 'check the address, and that this node can reach it';
  if (NO_LOGIN.test(text)) return 'check the address and the credentials';
  if (NO_STATUS.test(text))
    return "check the device's name for the node in pcmk_host_map, and the credentials";
  return undefined;
}
