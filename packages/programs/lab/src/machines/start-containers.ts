import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import type { Writable } from 'node:stream';
import { HoldfastError } from '@holdfast/model';
import { disksOf, type MachinesPlan, PARENT_PIPE_FD, pidFileOf, powerSocketOf } from './serve-containers.ts';
import { removeContainerCgroup, whyNoContainers } from './systemd-container.ts';

/** Boot timeout. Containers boot in seconds, but take much longer on a busy host. */
const BOOT_MS = 120_000;
const STOP_MS = 15_000;

/** The containers that this process has started. */
export interface RunningContainers {
  /** The process that owns the namespaces of the containers and their clients. */
  readonly pid: number;
  /** Powers the containers off and waits until all their processes and cgroups are gone. */
  stop(): Promise<void>;
}

/**
 * Boots systemd containers with a network and a power switch in namespaces of this host. They exit with this process.
 * @param program the bundle `holdfast-dev.mjs`
 * @throws HoldfastError NO_MACHINES if they do not boot
 */
export async function startContainers(
  program: string,
  plan: MachinesPlan,
  signal?: AbortSignal,
): Promise<RunningContainers> {
  const flags = ['--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc'];
  const words = [process.execPath, program, 'machines', JSON.stringify(plan)];
  // Detach so that Ctrl-C reaches only this process, which stops the services before the containers.
  const outer = spawn('unshare', [...flags, ...words], {
    stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
    detached: true,
  });
  const exited = new Promise<void>((resolve) => {
    for (const event of ['exit', 'error']) outer.once(event, () => resolve());
  });
  const stop = async (): Promise<void> => {
    (outer.stdio[PARENT_PIPE_FD] as Writable).destroy();
    const timer = setTimeout(() => outer.kill('SIGKILL'), STOP_MS);
    await exited;
    clearTimeout(timer);
    for (const name of plan.names) await removeContainerCgroup({ directory: disksOf(plan.directory) }, name);
  };
  try {
    await ready(outer, signal);
    const pid = Number(readFileSync(`/proc/${outer.pid}/task/${outer.pid}/children`, 'utf8'));
    return { pid, stop };
  } catch (error) {
    await stop();
    throw error;
  }
}

/** @throws HoldfastError NO_MACHINES if this host cannot run containers or lacks a required program */
export function requireContainerSupport(needs: readonly string[]): void {
  const missing = missingPrograms(needs);
  const install = missing.length > 0 ? `install ${missing.join(', ')} first` : undefined;
  const problem = whyNoContainers() ?? install;
  if (problem) throw new HoldfastError('NO_MACHINES', { problem });
}

/** Returns the programs, given by name or absolute path, that are not installed on this host. */
export function missingPrograms(names: readonly string[]): string[] {
  const directories = ['/usr/sbin', '/usr/bin', '/sbin', '/bin'];
  return names.filter((name) =>
    name.startsWith('/')
      ? !existsSync(name)
      : !directories.some((directory) => existsSync(join(directory, name))),
  );
}

function ready({ stdout, stderr }: ChildProcess, signal?: AbortSignal): Promise<void> {
  let errorOutput = '';
  stderr?.on('data', (data) => {
    errorOutput = `${errorOutput}${data}`.slice(-4000);
  });
  return new Promise((resolve, reject) => {
    const fail = (problem: string): void => reject(new HoldfastError('NO_MACHINES', { problem }));
    const timer = setTimeout(() => fail(`the containers did not boot within ${BOOT_MS / 1000} s`), BOOT_MS);
    signal?.addEventListener('abort', () => reject(signal.reason), { once: true });
    stdout?.once('data', () => resolve());
    stdout?.once('close', () => fail(errorOutput.trim() || 'the container supervisor exited'));
    stdout?.once('close', () => clearTimeout(timer));
    stdout?.once('data', () => clearTimeout(timer));
  });
}

/** Returns the command prefix that enters the client's namespace, outside the containers. */
export function clientPrefix(pid: number): string[] {
  return ['nsenter', '-t', String(pid), '-n', '-m', '-p'];
}

/** Returns the command prefix that enters a container. @throws HoldfastError NO_SUCH_OBJECT, USAGE if it is off */
export function containerPrefix(pid: number, directory: string, name: string): string[] {
  const file = pidFileOf(directory, name);
  if (!existsSync(join(directory, name, 'holdfast.json')))
    throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'node', id: name });
  if (!existsSync(file))
    throw new HoldfastError('USAGE', {
      problem: `${name} is powered off (power it on with dev heal ${name})`,
    });
  const initPid = readFileSync(file, 'utf8').trim();
  const enter = ['nsenter', '-t', initPid, '-n', '-m', '-p', '-u', '-i', '-C', '-r', '-w'];
  // Unset the caller's HOLDFAST_SOCKET, which would name a daemon outside the container.
  return [...clientPrefix(pid), ...enter, 'env', '-u', 'HOLDFAST_SOCKET'];
}

/** Sends a power or network action for a container. @throws HoldfastError NOT_CONNECTED unless it returns `ok` */
export function controlContainer(directory: string, action: string, name: string): Promise<void> {
  const path = powerSocketOf(directory);
  return new Promise((resolve, reject) => {
    const fail = (problem: string): void =>
      reject(new HoldfastError('NOT_CONNECTED', { socket: path, problem }));
    let response = '';
    const socket = connect(path, () => socket.write(`${action} ${name}\n`));
    socket.on('data', (data) => {
      response += data;
    });
    socket.once('error', (error) => fail(error.message));
    socket.once('end', () => (response === 'ok' ? resolve() : fail(response)));
  });
}
