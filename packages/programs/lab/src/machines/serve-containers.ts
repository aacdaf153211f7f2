import { mkdirSync, openSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { createServer, Socket } from 'node:net';
import { join } from 'node:path';
import { runProgram } from './run-program.ts';
import { changeImage, type Disks, SystemdContainer } from './systemd-container.ts';
import { addressOf, CLIENT_ADDRESS, NETWORKS, VirtualSwitch } from './virtual-switch.ts';

/** The description of a development cluster's containers, passed to the process that runs them. */
export interface MachinesPlan {
  readonly directory: string;
  /** Additional host directories to bind-mount in the containers. */
  readonly folders: readonly string[];
  readonly names: readonly string[];
  /** Script that builds the image that the containers boot from. */
  readonly image: string;
  /** Size of the shared disk in MiB, or 0 for none. */
  readonly diskMib: number;
}

/** File descriptor of a pipe from the parent process. It closes when the parent exits. */
export const PARENT_PIPE_FD = 3;

/** Returns the path of the socket through which fence_dev and `holdfast dev` control power and network. */
export function powerSocketOf(directory: string): string {
  return join(directory, 'switchboard.sock');
}

/** Returns the tmpfs directory that holds the containers' disks. */
export function disksOf(directory: string): string {
  return join(directory, 'disks');
}

/** Returns the file with the PID of a container's init process, as seen in the enclosing PID namespace. */
export function pidFileOf(directory: string, name: string): string {
  return join(directory, name, 'machine.pid');
}

/**
 * Runs the containers in this process's namespaces until the parent process exits. Their disks, networks and processes
 * disappear with this process, however it exits.
 */
export async function serveContainers(plan: MachinesPlan): Promise<void> {
  const exited = new Promise<void>((resolve) => {
    const parentPipe = new Socket({ fd: PARENT_PIPE_FD });
    parentPipe.on('error', () => undefined).once('close', () => resolve());
    parentPipe.resume();
  });
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => undefined);
  const machines = new Machines(plan);
  // The parent may have exited already, so ignore write errors.
  process.stdout.on('error', () => undefined);
  await Promise.race([machines.open().then(() => process.stdout.write('ready\n')), exited]);
  await exited;
  await machines.close();
}

/** The containers, and the socket that controls their power and network. */
export class Machines {
  readonly #plan: MachinesPlan;
  readonly #network = new VirtualSwitch();
  readonly #machines = new Map<string, SystemdContainer>();
  readonly #boots = new Map<string, Promise<void>>();
  /** The containers that are disconnected from the network. */
  readonly #cut = new Set<string>();
  /** Creation time of the cluster's directory, to distinguish it from a later one with the same name. */
  readonly #directoryBirthtimeMs: number | undefined;

  constructor(plan: MachinesPlan) {
    this.#plan = plan;
    this.#directoryBirthtimeMs = birthtimeOf(plan.directory);
  }

  async open(): Promise<void> {
    const { directory, folders, names, image, diskMib } = this.#plan;
    const disksDirectory = disksOf(directory);
    const shared = join(disksDirectory, 'shared');
    mkdirSync(disksDirectory, { recursive: true });
    await runProgram('mount', ['-t', 'tmpfs', 'tmpfs', disksDirectory]);
    mkdirSync(shared);
    const loopDevice = diskMib > 0 ? await this.#makeDisk(join(disksDirectory, 'disk'), diskMib) : undefined;
    const disks: Disks = { directory: disksDirectory, base: '/', shared, folders, loopDevice };
    await this.#network.createBridges();
    await changeImage(disks, image);
    for (const name of names) this.#machines.set(name, new SystemdContainer(name, disks));
    await this.#listen();
    await Promise.all([...this.#machines.values()].map((machine) => this.#boot(machine)));
  }

  /** Removes the containers and their files, even if the parent was killed and cannot clean up. */
  async close(): Promise<void> {
    const { directory, names } = this.#plan;
    await Promise.allSettled(names.map((name) => this.#handleAction('off', name)));
    await runProgram('umount', ['--lazy', disksOf(directory)]).catch(() => undefined);
    // Delete the directory only if it is the original, as another cluster may have been created at that path.
    if (birthtimeOf(directory) === this.#directoryBirthtimeMs)
      rmSync(directory, { recursive: true, force: true });
  }

  /** Creates a loop device that disappears with its last user. Returns the device number. */
  async #makeDisk(file: string, sizeMib: number): Promise<number> {
    await runProgram('truncate', ['-s', `${sizeMib}M`, file]);
    const device = (await runProgram('losetup', ['--find', '--show', file])).trim();
    // Keep the device open so that the detach is deferred until this process exits.
    openSync(device, 'r');
    await runProgram('losetup', ['--detach', device]);
    return Number(device.replace('/dev/loop', ''));
  }

  #listen(): Promise<void> {
    const path = powerSocketOf(this.#plan.directory);
    rmSync(path, { force: true });
    const server = createServer((socket) => {
      socket.on('error', () => undefined);
      socket.once('data', (data) => {
        const [action = '', name = '', sender = ''] = data.toString().trim().split(' ');
        // The socket stands for a fence device on the network, but remains reachable through the file system.
        if (this.#cut.has(sender)) return void socket.end(`${sender} is disconnected from the network`);
        this.#handleAction(action, name).then(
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

  async #handleAction(action: string, name: string): Promise<string> {
    const machine = this.#machines.get(name);
    if (!machine) return `unknown node ${name}`;
    switch (action) {
      case 'status':
        return machine.poweredOn ? 'on' : 'off';
      case 'on':
        this.#boot(machine).catch((error: Error) => console.error(error.message));
        return 'ok';
      case 'off':
        // Wait for a boot in progress, which would otherwise continue after the power-off.
        await this.#boots.get(name)?.catch(() => undefined);
        // Detach first: the kernel responds on the addresses for up to a second after the last process exits.
        // The interfaces keep their carrier, because the node would otherwise react to its own power cut.
        if (machine.poweredOn) await this.#network.cut(machine, NETWORKS).catch(() => undefined);
        await machine.powerOff();
        return 'ok';
      case 'cut':
        this.#cut.add(name);
        await this.#network.cut(machine, NETWORKS);
        return 'ok';
      case 'heal':
        // Also power the container on, because after the loss of a majority no other node may do so.
        await this.#boot(machine);
        await this.#network.heal(machine, NETWORKS);
        this.#cut.delete(name);
        return 'ok';
      default:
        return `unknown action "${action}"`;
    }
  }

  /** Powers a container on. A no-op if it is already running or booting. */
  async #boot(machine: SystemdContainer): Promise<void> {
    const { directory, names } = this.#plan;
    const { name } = machine;
    const current = this.#boots.get(name);
    if (current || machine.poweredOn) return current;
    // A container boots with new interfaces, which are connected.
    this.#cut.delete(name);
    const file = pidFileOf(directory, name);
    const boot = machine
      .powerOn(async (exited) => {
        writeFileSync(file, `${machine.pid}\n`);
        // Remove the PID file on exit, or commands could enter a host process that has reused the PID.
        void exited.then(() => rmSync(file, { force: true }));
        const index = names.indexOf(name) + 1;
        // The interfaces of the previous boot can outlive its processes.
        await this.#network.disconnect(machine);
        await this.#network.connect(machine, index);
        // Declare the addresses in networkd, as on a real host, so that no resource may remove them.
        const own = NETWORKS.map((network) => `Address=${addressOf(network, index)}/24\n`).join('');
        const write =
          'mkdir -p /run/systemd/network && printf "[Network]\\n%s" "$1" > /run/systemd/network/own.network';
        await machine.exec('sh', '-c', write, 'sh', own);
        // Add a default route, because programs assume that their clients are on that route's network.
        await machine.exec('ip', 'route', 'add', 'default', 'via', CLIENT_ADDRESS);
      })
      .finally(() => this.#boots.delete(name));
    this.#boots.set(name, boot);
    return boot;
  }
}

function birthtimeOf(path: string): number | undefined {
  return statSync(path, { throwIfNoEntry: false })?.birthtimeMs;
}
