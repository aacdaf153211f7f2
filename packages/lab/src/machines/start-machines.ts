import { type ChildProcess, spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { connect } from 'node:net';
import { join } from 'node:path';
import type { Writable } from 'node:stream';
import { HoldfastError } from '@holdfast/model';
import { noInstalledMachines, removeMachineGroup } from './installed-machine.ts';
import { disksOf, LIFELINE, type MachinesPlan, pidFileOf, switchboardOf } from './serve-machines.ts';

/** Machines boot in seconds; a host that is busy with other things takes its time. */
const BOOT_MS = 120_000;
/** Time to switch all of them off. */
const STOP_MS = 15_000;

/** Machines that this process has started. */
export interface RunningMachines {
  /** Process in whose namespaces they and their clients are. */
  readonly pid: number;
  /** Switches them off and waits for the end of everything that belongs to them. */
  stop(): Promise<void>;
}

/**
 * Boots machines with systemd, a network, and power control, in namespaces of this host. They end with this process.
 * @param program the bundle `holdfast-dev.mjs`
 * @throws HoldfastError NO_MACHINES when they do not boot
 */
export async function startMachines(
  program: string,
  plan: MachinesPlan,
  signal?: AbortSignal,
): Promise<RunningMachines> {
  const flags = ['--net', '--mount', '--pid', '--fork', '--kill-child', '--mount-proc'];
  const words = [process.execPath, program, 'machines', JSON.stringify(plan)];
  // Ctrl-C in the terminal is for this process: the machines go when it has stopped their services.
  const outer = spawn('unshare', [...flags, ...words], {
    stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
    detached: true,
  });
  const ended = new Promise<void>((resolve) => {
    for (const event of ['exit', 'error']) outer.once(event, () => resolve());
  });
  const stop = async (): Promise<void> => {
    (outer.stdio[LIFELINE] as Writable).destroy();
    const timer = setTimeout(() => outer.kill('SIGKILL'), STOP_MS);
    await ended;
    clearTimeout(timer);
    for (const name of plan.names) await removeMachineGroup({ directory: disksOf(plan.directory) }, name);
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

/** @throws HoldfastError NO_MACHINES where machines cannot be made, or programs that they need are missing */
export function demandMachines(needs: readonly string[]): void {
  const missing = missingPrograms(needs);
  const install = missing.length > 0 ? `install ${missing.join(', ')} first` : undefined;
  const problem = noInstalledMachines() ?? install;
  if (problem) throw new HoldfastError('NO_MACHINES', { problem });
}

/** Those of some programs, named alone or by their paths, that this host has not. */
export function missingPrograms(names: readonly string[]): string[] {
  const folders = ['/usr/sbin', '/usr/bin', '/sbin', '/bin'];
  return names.filter((name) =>
    name.startsWith('/') ? !existsSync(name) : !folders.some((folder) => existsSync(join(folder, name))),
  );
}

/** Waits for the word that all have booted. */
function ready({ stdout, stderr }: ChildProcess, signal?: AbortSignal): Promise<void> {
  let said = '';
  stderr?.on('data', (data) => {
    said = `${said}${data}`.slice(-4000);
  });
  return new Promise((resolve, reject) => {
    const fail = (problem: string): void => reject(new HoldfastError('NO_MACHINES', { problem }));
    const timer = setTimeout(() => fail(`they do not boot within ${BOOT_MS / 1000} s`), BOOT_MS);
    signal?.addEventListener('abort', () => reject(signal.reason), { once: true });
    stdout?.once('data', () => resolve());
    stdout?.once('close', () => fail(said.trim() || 'their process ended'));
    stdout?.once('close', () => clearTimeout(timer));
    stdout?.once('data', () => clearTimeout(timer));
  });
}

/** Words before a command that is to run where clients are, outside of the machines. */
export function clientPlace(pid: number): string[] {
  return ['nsenter', '-t', String(pid), '-n', '-m', '-p'];
}

/** Words before a command that is to run on a machine. @throws HoldfastError NO_SUCH_OBJECT, or USAGE when it is off */
export function machinePlace(pid: number, directory: string, name: string): string[] {
  const file = pidFileOf(directory, name);
  if (!existsSync(join(directory, name, 'holdfast.json')))
    throw new HoldfastError('NO_SUCH_OBJECT', { kind: 'machine', id: name });
  if (!existsSync(file))
    throw new HoldfastError('USAGE', { problem: `${name} has no power (dev heal ${name})` });
  const its = readFileSync(file, 'utf8').trim();
  const enter = ['nsenter', '-t', its, '-n', '-m', '-p', '-u', '-i', '-C', '-r', '-w'];
  // The caller's variable names a daemon outside of the machine.
  return [...clientPlace(pid), ...enter, 'env', '-u', 'HOLDFAST_SOCKET'];
}

/** Gives an order to the machines' switchboard. @throws HoldfastError NOT_CONNECTED with its answer if that is no yes */
export function orderMachine(directory: string, action: string, name: string): Promise<void> {
  const path = switchboardOf(directory);
  return new Promise((resolve, reject) => {
    const fail = (problem: string): void =>
      reject(new HoldfastError('NOT_CONNECTED', { socket: path, problem }));
    let answer = '';
    const socket = connect(path, () => socket.write(`${action} ${name}\n`));
    socket.on('data', (data) => {
      answer += data;
    });
    socket.once('error', (error) => fail(error.message));
    socket.once('end', () => (answer === 'ok' ? resolve() : fail(answer)));
  });
}
