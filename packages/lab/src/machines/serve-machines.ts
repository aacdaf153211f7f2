import { mkdirSync, openSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createServer, Socket } from 'node:net';
import { join } from 'node:path';
import { changeImage, type Disks, InstalledMachine } from './installed-machine.ts';
import { runProgram } from './run-program.ts';
import { addressOf, CLIENT_ADDRESS, NETWORKS, Switch } from './switch.ts';

/** Everything about the machines of a development cluster that its processes have to agree on. */
export interface MachinesPlan {
  /** Folder of the cluster. */
  readonly directory: string;
  /** Folders of this host that the machines need as well. */
  readonly folders: readonly string[];
  readonly names: readonly string[];
  /** Script that makes the image they boot from. */
  readonly image: string;
  /** Size of a disk that all of them reach. MiB; 0: none. */
  readonly diskMib: number;
}

/** Descriptor on which the process that wants the machines is heard to end. */
export const LIFELINE = 3;

/** Path of the socket that switches machines and their network; fence_dev and people ask there. */
export function switchboardOf(directory: string): string {
  return join(directory, 'switchboard.sock');
}

/** Folder of the machines' disks, in memory. */
export function disksOf(directory: string): string {
  return join(directory, 'disks');
}

/** File with the number of a machine's process 1, as the others of the host's namespace see it. */
export function pidFileOf(directory: string, name: string): string {
  return join(directory, name, 'machine.pid');
}

/**
 * Runs machines in the namespaces of this process, until whoever started it ends. Their disks, networks and processes
 * are gone with it, however it ends.
 */
export async function serveMachines(plan: MachinesPlan): Promise<void> {
  const ended = new Promise<void>((resolve) => {
    const lifeline = new Socket({ fd: LIFELINE });
    lifeline.on('error', () => undefined).once('close', () => resolve());
    lifeline.resume();
  });
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => undefined);
  const machines = new Machines(plan);
  // Nobody may be there to read it.
  process.stdout.on('error', () => undefined);
  await Promise.race([machines.open().then(() => process.stdout.write('ready\n')), ended]);
  await ended;
  await machines.close();
}

class Machines {
  readonly #plan: MachinesPlan;
  readonly #network = new Switch();
  readonly #machines = new Map<string, InstalledMachine>();
  readonly #boots = new Map<string, Promise<void>>();
  /** Tells the cluster's folder from a later one of the same name. */
  readonly #birth: number | undefined;

  constructor(plan: MachinesPlan) {
    this.#plan = plan;
    this.#birth = birthOf(plan.directory);
  }

  async open(): Promise<void> {
    const { directory, folders, names, image, diskMib } = this.#plan;
    const place = disksOf(directory);
    const shared = join(place, 'shared');
    mkdirSync(place, { recursive: true });
    await runProgram('mount', ['-t', 'tmpfs', 'tmpfs', place]);
    mkdirSync(shared);
    const loopDevice = diskMib > 0 ? await this.#makeDisk(join(place, 'disk'), diskMib) : undefined;
    const disks: Disks = { directory: place, base: '/', shared, folders, loopDevice };
    await this.#network.lay();
    await changeImage(disks, image);
    for (const name of names) this.#machines.set(name, new InstalledMachine(name, disks));
    await this.#listen();
    await Promise.all([...this.#machines.values()].map((machine) => this.#boot(machine)));
  }

  /** Leaves nothing, also where whoever started this was killed and cannot clean up. */
  async close(): Promise<void> {
    const { directory, names } = this.#plan;
    await Promise.allSettled(names.map((name) => this.#obey('off', name)));
    await runProgram('umount', ['--lazy', disksOf(directory)]).catch(() => undefined);
    // Another cluster may have begun there meanwhile.
    if (birthOf(directory) === this.#birth) rmSync(directory, { recursive: true, force: true });
  }

  /** A disk that is gone with the last process that uses it. Returns the number of its loop device. */
  async #makeDisk(file: string, sizeMib: number): Promise<number> {
    await runProgram('truncate', ['-s', `${sizeMib}M`, file]);
    const device = (await runProgram('losetup', ['--find', '--show', file])).trim();
    // Held open, so that it stays until the end of this process.
    openSync(device, 'r');
    await runProgram('losetup', ['--detach', device]);
    return Number(device.replace('/dev/loop', ''));
  }

  #listen(): Promise<void> {
    const path = switchboardOf(this.#plan.directory);
    rmSync(path, { force: true });
    const server = createServer((socket) => {
      socket.on('error', () => undefined);
      socket.once('data', (data) => {
        const [action = '', name = ''] = data.toString().trim().split(' ');
        this.#obey(action, name).then(
          (answer) => socket.end(answer),
          (error: Error) => socket.end(`failed: ${error.message}`),
        );
      });
    });
    return new Promise((resolve, reject) => {
      server.once('error', reject);
      server.listen(path, resolve);
    });
  }

  async #obey(action: string, name: string): Promise<string> {
    const machine = this.#machines.get(name);
    if (!machine) return `there is no machine ${name}`;
    switch (action) {
      case 'status':
        return machine.poweredOn ? 'on' : 'off';
      case 'on':
        this.#boot(machine).catch((error: Error) => console.error(error.message));
        return 'ok';
      case 'off':
        // One that boots would go on with it.
        await this.#boots.get(name)?.catch(() => undefined);
        // The kernel answers for the addresses up to a second longer than the last process lives.
        await this.#network.disconnect(machine);
        await machine.powerOff();
        return 'ok';
      case 'cut':
        await this.#network.cut(machine, NETWORKS);
        return 'ok';
      case 'heal':
        // After the loss of most machines nobody else may switch them on.
        await this.#boot(machine);
        await this.#network.heal(machine, NETWORKS);
        return 'ok';
      default:
        return `machines know no "${action}"`;
    }
  }

  /** Presses the power button. A machine that is on, or boots, stays as it is. */
  async #boot(machine: InstalledMachine): Promise<void> {
    const { directory, names } = this.#plan;
    const { name } = machine;
    const current = this.#boots.get(name);
    if (current || machine.poweredOn) return current;
    const file = pidFileOf(directory, name);
    const boot = machine
      .powerOn(async (ended) => {
        writeFileSync(file, `${machine.pid}\n`);
        // The number may be given to a process that has this host's files.
        void ended.then(() => rmSync(file, { force: true }));
        const index = names.indexOf(name) + 1;
        await this.#network.connect(machine, index);
        // As on real machines: no resource may take away an address that the system has written down as its own.
        const own = NETWORKS.map((network) => `Address=${addressOf(network, index)}/24\n`).join('');
        const write =
          'mkdir -p /run/systemd/network && printf "[Network]\\n%s" "$1" > /run/systemd/network/own.network';
        await machine.exec('sh', '-c', write, 'sh', own);
        // Programs take its network for that where their clients are.
        await machine.exec('ip', 'route', 'add', 'default', 'via', CLIENT_ADDRESS);
      })
      .finally(() => this.#boots.delete(name));
    this.#boots.set(name, boot);
    return boot;
  }
}

function birthOf(path: string): number | undefined {
  return statSync(path, { throwIfNoEntry: false })?.birthtimeMs;
}
