import { spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { type DevRecord, exampleDirectory, findMember, readExample } from '@holdfast/admin';
import { HoldfastError } from '@holdfast/model';
import { readDevScenario } from './dev-scenario.ts';
import { clientPrefix, containerPrefix, controlContainer } from './start-containers.ts';
import type { RunnableExample } from './start-example.ts';

/** Returns the directory of a user's own example, or else of a bundled one. @throws HoldfastError USAGE */
export function findExample(nameOrDirectory: string): string {
  const own = resolve(nameOrDirectory);
  return existsSync(join(own, 'cluster.crm')) ? own : exampleDirectory(nameOrDirectory);
}

/** Reads an example that runs on containers. Returns undefined if it is meant for loopback daemons. */
export function readRunnableExample(directory: string): RunnableExample | undefined {
  const text = readFileSync(join(directory, 'cluster.crm'), 'utf8');
  if (!/^# +\{machine\}/m.test(text)) return undefined;
  const name = directory.slice(directory.lastIndexOf('/') + 1);
  return { design: readExample(name, text), trial: readDevScenario(directory) };
}

/** Maps each `dev` fault command to its power control action. Other faults are injected inside the container. */
const FAULT_ACTIONS: Readonly<Record<string, string>> = { kill: 'off', cut: 'cut', heal: 'heal' };

/** Powers off, partitions or heals a container. @throws HoldfastError NO_SUCH_OBJECT, USAGE for other faults */
export async function injectContainerFault(
  record: DevRecord,
  directory: string,
  command: string,
  name: string,
): Promise<void> {
  const action = FAULT_ACTIONS[command];
  if (action === undefined) {
    const problem =
      'containers support only kill, cut and heal; for other faults, use holdfast dev enter NODE COMMAND';
    throw new HoldfastError('USAGE', { problem });
  }
  await controlContainer(directory, action, findMember(record, name).name);
}

/**
 * Runs a command, or a shell, in a container or in the client's namespace. Returns its exit code.
 * @throws HoldfastError USAGE, NO_SUCH_OBJECT
 */
export async function enterNamespace(
  { machinesPid, members }: DevRecord,
  directory: string,
  [target, ...command]: readonly string[],
): Promise<number> {
  if (machinesPid === undefined)
    throw new HoldfastError('USAGE', { problem: 'dev enter requires an example that runs in containers' });
  if (target === undefined) {
    const targets = [...members.map(({ name }) => name), 'client'].join(', ');
    throw new HoldfastError('USAGE', { problem: `specify where to run the command: ${targets}` });
  }
  const enter =
    target === 'client' ? clientPrefix(machinesPid) : containerPrefix(machinesPid, directory, target);
  const [program = '', ...words] = [...enter, ...(command.length > 0 ? command : ['sh'])];
  return new Promise((done, reject) => {
    const child = spawn(program, words, { stdio: 'inherit' });
    child.once('error', reject);
    child.once('exit', (code) => done(code ?? 1));
  });
}
