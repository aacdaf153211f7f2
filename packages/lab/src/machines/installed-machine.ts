import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { accessSync, constants, existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync } from 'node:fs';
import { join } from 'node:path';
import { waitUntil } from '../wait-until.ts';
import { runProgram } from './run-program.ts';

/**
 * Makes a folder a machine's root, and runs a program as its process 1. Words: layers, folder, name, shared folder, disk
 * and folders, separated by colons. What the kernel has only once is out of the machine's reach.
 */
const INIT = `
set -e
layers=$1 home=$2 name=$3 shared=$4 disk=$5 folders=$6; shift 6
mkdir -p "$home/upper" "$home/work" "$home/root"
mount -t overlay overlay -o "lowerdir=$layers,upperdir=$home/upper,workdir=$home/work" "$home/root"
cd "$home/root"
mount -t proc proc proc
[ ! -e proc/sysrq-trigger ] || mount --bind /dev/null proc/sysrq-trigger
mount --bind proc/sys proc/sys
mount --bind proc/sys/net proc/sys/net
mount -o remount,bind,ro proc/sys
mount -t sysfs -o ro sysfs sys
mount -t cgroup2 cgroup2 sys/fs/cgroup
mount -t tmpfs -o mode=755 tmpfs run
mount -t tmpfs -o mode=1777 tmpfs tmp
mount -t tmpfs -o mode=755 tmpfs dev
device() { mknod -m 666 "dev/$1" c "$2" "$3"; }
device null 1 3; device zero 1 5; device full 1 7; device random 1 8; device urandom 1 9; device tty 5 0
mkdir -p dev/pts dev/shm run/lock mnt/before mnt/shared
mount -t devpts -o newinstance,ptmxmode=666 devpts dev/pts
ln -s pts/ptmx dev/ptmx
ln -s /proc/self/fd dev/fd
mount --bind "$shared" mnt/shared
[ -z "$disk" ] || mknod -m 660 dev/shared-disk b 7 "$disk"
IFS=:
for folder in $folders; do mkdir -p ".$folder"; mount --bind "$folder" ".$folder"; done
unset IFS
hostname "$name"
echo "$name" > etc/hostname
ip link set lo up
pivot_root . mnt/before
exec chroot . sh -c 'umount -l /mnt/before; exec "$@"' sh "$@" < /dev/null`;

/**
 * Where people on the machine find programs. Who started this may have others first: npm adds a project's own, among them
 * a `crm` that is not the machine's.
 */
const LOGIN_PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/** Traces of this host that a fresh machine has not: what is switched on here, and a cluster of before. */
const FRESH = `
forget() {
  rm -rf /etc/systemd/system/*.wants /etc/systemd/system/default.target /etc/holdfast /var/lib/holdfast /root/.cache
}
# Programs of this host may write there meanwhile, and then a folder is not empty.
forget 2> /dev/null || forget 2> /dev/null || forget
# An index of all manual pages would be made anew, for minutes.
rm -f /etc/fstab /var/lib/man-db/auto-update
: > /etc/machine-id
ln -s /lib/systemd/system/multi-user.target /etc/systemd/system/default.target`;

/** Root file systems of a few machines. */
export interface Disks {
  /** On a file system of its own: layers may not lie in each other. */
  readonly directory: string;
  /** Root of a Debian that every machine begins with. */
  readonly base: string;
  /** All machines have it as /mnt/shared. */
  readonly shared: string;
  /** Folders that they have where this host has them. @default none */
  readonly folders?: readonly string[];
  /** Number of a loop device that all of them have as /dev/shared-disk. @default none */
  readonly loopDevice?: number | undefined;
}

/** A machine with a root file system and an init system of its own, as installed from an image. */
export class InstalledMachine {
  readonly name: string;
  readonly #disks: Disks;
  #init: ChildProcess | undefined;
  #pid: number | undefined;

  constructor(name: string, disks: Disks) {
    this.name = name;
    this.#disks = disks;
  }

  get poweredOn(): boolean {
    return this.#pid !== undefined;
  }

  /** Process 1 as the host sees it. */
  get pid(): number {
    if (this.#pid === undefined) throw new Error(`${this.name} is powered off`);
    return this.#pid;
  }

  /**
   * Boots. @param plugIn connects its network as soon as there is a process to connect it to; `ended` resolves with the
   * end of that process, however it comes
   */
  async powerOn(plugIn: (ended: Promise<void>) => Promise<void>): Promise<void> {
    const { directory } = this.#disks;
    mkdirSync(this.#group, { recursive: true });
    const init = spawn(
      'sh',
      [
        '-c',
        'echo $$ > "$0/cgroup.procs" && exec "$@"',
        this.#group,
        ...unshared(`${join(directory, 'image/upper')}:${this.#disks.base}`, this.name, this.#disks),
        '/lib/systemd/systemd',
      ],
      { stdio: 'ignore', env: { PATH: LOGIN_PATH, container: 'holdfast' } },
    );
    this.#init = init;
    const ended = new Promise<void>((resolve) => init.once('exit', () => resolve()));
    init.once('exit', () => {
      if (this.#init === init) this.#pid = undefined;
    });
    this.#pid = await waitUntil({ operation: `power on ${this.name}`, timeoutMs: 10_000 }, () => {
      const children = readFileSync(`/proc/${init.pid}/task/${init.pid}/children`, 'utf8').trim();
      return Number(children.split(' ')[0]) || undefined;
    });
    await waitUntil({ operation: `the root of ${this.name}`, timeoutMs: 10_000 }, async () => {
      // Until then its root is that of this host, which may have a systemd that runs.
      if (readFileSync(`/proc/${this.pid}/comm`, 'utf8').trim() !== 'systemd') return undefined;
      await this.exec('test', '-d', '/run/systemd/system');
      return true;
    });
    await plugIn(ended);
    await waitUntil({ operation: `boot ${this.name}`, timeoutMs: 60_000 }, () =>
      this.exec('systemctl', 'is-active', 'multi-user.target'),
    );
  }

  /** Cuts the power: everything on the machine is gone at once. */
  async powerOff(): Promise<void> {
    const init = this.#init;
    if (!init || this.#pid === undefined) return;
    const ended = new Promise<void>((resolve) => init.once('exit', () => resolve()));
    process.kill(this.#pid, 'SIGKILL');
    await ended;
    this.#pid = undefined;
    await waitUntil({ operation: `the end of ${this.name}`, timeoutMs: 10_000 }, () =>
      removeGroup(this.#group),
    );
  }

  /** Runs a program on the machine to its end. */
  exec(command: string, ...args: string[]): Promise<string> {
    const into = ['-t', String(this.pid), '-n', '-m', '-p', '-u', '-i', '-C', '-r', '-w'];
    // The machine has a daemon of its own, whichever socket the host's shell names.
    const login = ['env', '-u', 'HOLDFAST_SOCKET', `PATH=${LOGIN_PATH}`];
    return runProgram('nsenter', [...into, ...login, command, ...args], 120_000);
  }

  /** Runs what a person types there. */
  type(line: string): Promise<string> {
    return this.exec('sh', '-c', `cd /root; export HOME=/root; { ${line}\n} 2>&1`);
  }

  get #group(): string {
    return groupOf(this.#disks, this.name);
  }
}

/** Folder of a machine's control group; it is there while the machine is on. */
export function groupOf({ directory }: Pick<Disks, 'directory'>, name: string): string {
  const mark = createHash('sha256').update(directory).digest('hex').slice(0, 8);
  return join(ownGroup() ?? '', `holdfast-${mark}-${name}`);
}

/** Removes what the kernel keeps of a machine that was killed and not switched off. @throws HoldfastError TIMEOUT */
export async function removeMachineGroup(disks: Pick<Disks, 'directory'>, name: string): Promise<void> {
  const group = groupOf(disks, name);
  // Its last processes may still be ending.
  await waitUntil(
    { operation: `the end of ${name}`, timeoutMs: 10_000 },
    () => !existsSync(group) || removeGroup(group),
  );
}

/** Runs a script in the image that all machines boot from, on a fresh system. It has `$0` and so on. */
export function changeImage(disks: Disks, script: string, ...words: string[]): Promise<string> {
  const [command = '', ...args] = unshared(disks.base, 'image', disks);
  return runProgram(command, [...args, 'sh', '-c', `set -e\n${FRESH}\n${script}`, ...words], 120_000);
}

function unshared(layers: string, name: string, disks: Disks): string[] {
  const { directory, shared, folders = [], loopDevice = '' } = disks;
  const flags = ['-n', '-m', '-p', '-u', '-i', '-C', '--fork', '--kill-child'];
  const words = [layers, join(directory, name), name, shared, String(loopDevice), folders.join(':')];
  return ['unshare', ...flags, 'sh', '-c', INIT, 'init', ...words];
}

/** Why machines with an init system of their own cannot be had here; undefined when they can. */
export function noInstalledMachines(): string | undefined {
  if (process.getuid?.() !== 0) return 'root is needed';
  for (const program of ['/lib/systemd/systemd', '/usr/bin/nsenter'])
    if (!existsSync(program)) return `${program} is missing`;
  if (ownGroup() === undefined) return 'there is no cgroup2 that could be written to';
  return spawnSync('unshare', ['-n', '-m', '-p', '-u', '-i', '-C', '--fork', 'true']).status === 0
    ? undefined
    : 'this root may not make namespaces';
}

/** Folder of the group that this process is in, in the hierarchy of version 2: machines have theirs below it. */
function ownGroup(): string | undefined {
  const [, mount] =
    /^(?:\S+ ){4}(\S+) .* - cgroup2 /m.exec(readFileSync('/proc/self/mountinfo', 'utf8')) ?? [];
  const [, own = ''] = /^0::(.*)$/m.exec(readFileSync('/proc/self/cgroup', 'utf8')) ?? [];
  const path = mount && join(mount, own);
  if (!path) return undefined;
  try {
    accessSync(path, constants.W_OK);
    return path;
  } catch {
    // In most containers it may only be read.
    return undefined;
  }
}

/** Groups go from the innermost outwards, each once its last process is gone. */
function removeGroup(path: string): boolean {
  for (const entry of readdirSync(path, { withFileTypes: true }))
    if (entry.isDirectory()) removeGroup(join(path, entry.name));
  rmdirSync(path);
  return true;
}
