import { connect } from 'node:net';
import { urlToHttpOptions } from 'node:url';
import { httpStatus } from '@holdfast/executor/host';
import { HoldfastError, harmlessValue } from '@holdfast/model';
import type { ProcessRunner } from '@holdfast/ports';
import type { ServiceWatchOptions } from './service-watch.ts';

/** The runners needed by the probes that do not connect to the service directly. */
export interface ProbeRunners {
  readonly runner: ProcessRunner;
  /** Runs the resource's monitor on every node on which it may be active. */
  readonly monitor: () => Promise<boolean>;
}

const COMMAND_TIMEOUT_MS = 1000;
const COMMAND = /^command:\s*(.+)$/s;
const ADDRESS = /^(?:tcp:\/\/)?(?:\[([0-9a-f:.]+)\]|([^\s:/[\]]+)):(\d{1,5})\/?$/i;

/** Parses a probe: `monitor`, a command, a URL or an address. @throws HoldfastError DRILL_REFUSED */
export function probeOf(text: string, { runner, monitor }: ProbeRunners): ServiceWatchOptions {
  // Operations on a resource are serialized, so concurrent monitors would only queue.
  if (text === 'monitor') return { question: monitor, maxOpen: 1 };
  const command = COMMAND.exec(text)?.[1];
  if (command !== undefined) return { question: () => probeCommand(runner, command) };
  if (/^https?:\/\//i.test(text) && URL.canParse(text)) {
    const { username, password } = new URL(text);
    // Credentials are refused, because the probe would not use them and every report would expose them.
    if (username + password !== '')
      refuse('a probe URL must not contain credentials; use a command that reads them from a file');
    return { question: (signal) => probeUrl(text, signal) };
  }
  const [, v6, name, port] = ADDRESS.exec(text) ?? [];
  const host = v6 ?? name;
  if (host === undefined || Number(port) < 1 || Number(port) > 65_535) {
    refuse(`invalid probe "${text}": expected HOST:PORT, a URL or a command`);
  }
  return { question: (signal) => probePort(host, Number(port), signal) };
}

/** Returns what reports and lists may show of a probe. */
export function shownProbe(text: string): string {
  const command = COMMAND.exec(text)?.[1];
  return command === undefined
    ? harmlessValue('probe', text)
    : `command: ${harmlessValue('command', command)}`;
}

function refuse(problem: string): never {
  throw new HoldfastError('DRILL_REFUSED', { problem });
}

async function probeCommand(runner: ProcessRunner, command: string): Promise<boolean> {
  const run = { file: '/bin/sh', args: ['-c', command], environment: {}, timeoutMs: COMMAND_TIMEOUT_MS };
  return (await runner.run(run)).code === 0;
}

/** Probes a URL. Any status below 500 is a success. */
function probeUrl(url: string, signal: AbortSignal): Promise<boolean> {
  return httpStatus(urlToHttpOptions(new URL(url)), signal).then(
    (status) => status < 500,
    () => false,
  );
}

function probePort(host: string, port: number, signal: AbortSignal): Promise<boolean> {
  return new Promise((resolve) => {
    const socket = connect({ host, port });
    const finish = (isUp: boolean) => {
      socket.destroy();
      resolve(isUp);
    };
    socket.once('connect', () => finish(true));
    socket.once('error', () => finish(false));
    signal.addEventListener('abort', () => finish(false), { once: true });
  });
}
