import { spawn } from 'node:child_process';
import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { type DevRecord, exampleFolder, findMember, readExample } from '@holdfast/admin';
import { HoldfastError } from '@holdfast/model';
import { readTrial } from './read-trial.ts';
import type { TriedDesign } from './start-design.ts';
import { clientPlace, machinePlace, orderMachine } from './start-machines.ts';

/** Returns the directory of a user's own example, or else of a bundled one. @throws HoldfastError USAGE */
export function findExample(nameOrFolder: string): string {
  const own = resolve(nameOrFolder);
  return existsSync(join(own, 'cluster.crm')) ? own : exampleFolder(nameOrFolder);
}

/** Reads an example that runs on containers. Returns undefined if it is meant for loopback daemons. */
export function readDesign(folder: string): TriedDesign | undefined {
  const text = readFileSync(join(folder, 'cluster.crm'), 'utf8');
  if (!/^# +\{machine\}/m.test(text)) return undefined;
  const name = folder.slice(folder.lastIndexOf('/') + 1);
  return { design: readExample(name, text), trial: readTrial(folder) };
}

/** Maps each `dev` fault command to its power control action. Other faults are injected inside the container. */
const ORDERS: Readonly<Record<string, string>> = { kill: 'off', cut: 'cut', heal: 'heal' };

/** Powers off, partitions or heals a container. @throws HoldfastError NO_SUCH_OBJECT, USAGE for other faults */
export async function breakMachine(
  record: DevRecord,
  directory: string,
  command: string,
  name: string,
): Promise<void> {
  const order = ORDERS[command];
  if (order === undefined) {
    const problem = 'machines know kill, cut and heal; for the rest: holdfast dev enter MACHINE COMMAND';
    throw new HoldfastError('USAGE', { problem });
  }
  await orderMachine(directory, order, findMember(record, name).name);
}

/**
 * Runs a command, or a shell, in a container or in the client's namespace. Returns its exit code.
 * @throws HoldfastError USAGE, NO_SUCH_OBJECT
 */
export async function enterPlace(
  { machinesPid, members }: DevRecord,
  directory: string,
  [place, ...command]: readonly string[],
): Promise<number> {
  if (machinesPid === undefined)
    throw new HoldfastError('USAGE', { problem: 'only examples for machines have places to enter' });
  if (place === undefined) {
    const places = [...members.map(({ name }) => name), 'client'].join(', ');
    throw new HoldfastError('USAGE', { problem: `name a place to enter: ${places}` });
  }
  const enter = place === 'client' ? clientPlace(machinesPid) : machinePlace(machinesPid, directory, place);
  const [program = '', ...words] = [...enter, ...(command.length > 0 ? command : ['sh'])];
  return new Promise((done, reject) => {
    const child = spawn(program, words, { stdio: 'inherit' });
    child.once('error', reject);
    child.once('exit', (code) => done(code ?? 1));
  });
}
