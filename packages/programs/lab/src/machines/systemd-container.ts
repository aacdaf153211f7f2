import { type ChildProcess, spawn, spawnSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { accessSync, constants, existsSync, mkdirSync, readdirSync, readFileSync, rmdirSync } from 'node:fs';
import { join } from 'node:path';
import { waitUntil } from '../wait-until.ts';
import { runProgram } from './run-program.ts';

/**
 * Script that sets up a container's root file system and runs a program as PID 1. Arguments: layers, directory, name,
 * shared directory, disk, and colon-separated bind mounts. Host-wide kernel settings are write-protected.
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

/** The PATH in a container. The caller's is unsuitable, as npm prepends the project's own `crm` to it. */
const LOGIN_PATH = '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin';

/** Script that removes this host's enabled units and any previous cluster state from the image. */
const RESET_IMAGE = `
forget() {
  rm -rf /etc/systemd/system/*.wants /etc/systemd/system/default.target /etc/holdfast /var/lib/holdfast /root/.cache
}
# Retry, because programs on this host may write to these directories during the removal.
forget 2> /dev/null || forget 2> /dev/null || forget
# Rebuilding the index of manual pages would take minutes.
rm -f /etc/fstab /var/lib/man-db/auto-update
: > /etc/machine-id
ln -s /lib/systemd/system/multi-user.target /etc/systemd/system/default.target`;

/** The root file systems of a set of containers. */
export interface Disks {
  /** Directory for the containers' layers. It needs a separate file system, as overlayfs layers cannot be nested. */
  readonly directory: string;
  /** The Debian root file system that is every container's lowest layer. */
  readonly base: string;
  /** Directory that every container mounts as /mnt/shared. */
  readonly shared: string;
  /** Host directories to bind-mount at the same path in every container. @default none */
  readonly folders?: readonly string[];
  /** Number of the loop device that every container has as /dev/shared-disk. @default none */
  readonly loopDevice?: number | undefined;
}

/** A container with its own root file system and systemd, which stands in for a freshly installed host. */
export class SystemdContainer {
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

  /** The host PID of the container's init process. */
  get pid(): number {
    if (this.#pid === undefined) throw new Error(`${this.name} is powered off`);
    return this.#pid;
  }

  /**
   * Boots the container. @param plugIn connects the network once the init process exists; its argument resolves when
   * that process exits for any reason
   */
  async powerOn(plugIn: (exited: Promise<void>) => Promise<void>): Promise<void> {
    const { directory } = this.#disks;
    mkdirSync(this.#cgroup, { recursive: true });
    const init = spawn(
      'sh',
      [
        '-c',
        'echo $$ > "$0/cgroup.procs" && exec "$@"',
        this.#cgroup,
        ...unshared(`${join(directory, 'image/upper')}:${this.#disks.base}`, this.name, this.#disks),
        '/lib/systemd/systemd',
      ],
      { stdio: 'ignore', env: { PATH: LOGIN_PATH, container: 'holdfast' } },
    );
    this.#init = init;
    const exited = new Promise<void>((resolve) => init.once('exit', () => resolve()));
    init.once('exit', () => {
      if (this.#init === init) this.#pid = undefined;
    });
    this.#pid = await waitUntil({ operation: `the power-on of ${this.name}`, timeoutMs: 10_000 }, () => {
      const children = readFileSync(`/proc/${init.pid}/task/${init.pid}/children`, 'utf8').trim();
      return Number(children.split(' ')[0]) || undefined;
    });
    await waitUntil(
      { operation: `the root file system setup of ${this.name}`, timeoutMs: 10_000 },
      async () => {
        // Wait for systemd first. Until then the process has this host's root, so the test could find the host's systemd.
        if (readFileSync(`/proc/${this.pid}/comm`, 'utf8').trim() !== 'systemd') return undefined;
        await this.exec('test', '-d', '/run/systemd/system');
        return true;
      },
    );
    await plugIn(exited);
    await waitUntil({ operation: `the boot of ${this.name}`, timeoutMs: 60_000 }, () =>
      this.exec('systemctl', 'is-active', 'multi-user.target'),
    );
  }

  /** Simulates a power cut by killing all of the container's processes at once. */
  async powerOff(): Promise<void> {
    const init = this.#init;
    if (!init || this.#pid === undefined) return;
    const exited = new Promise<void>((resolve) => init.once('exit', () => resolve()));
    process.kill(this.#pid, 'SIGKILL');
    await exited;
    this.#pid = undefined;
    await waitUntil({ operation: `the power-off of ${this.name}`, timeoutMs: 10_000 }, () =>
      removeCgroup(this.#cgroup),
    );
  }

  /** Runs a program in the container and returns its output. */
  exec(command: string, ...args: string[]): Promise<string> {
    const into = ['-t', String(this.pid), '-n', '-m', '-p', '-u', '-i', '-C', '-r', '-w'];
    // Unset HOLDFAST_SOCKET so that commands use the container's daemon and not the host's.
    const login = ['env', '-u', 'HOLDFAST_SOCKET', `PATH=${LOGIN_PATH}`];
    return runProgram('nsenter', [...into, ...login, command, ...args], 300_000);
  }

  /** Runs a shell command line as root in the container. */
  type(line: string): Promise<string> {
    return this.exec('sh', '-c', `cd /root; export HOME=/root; { ${line}\n} 2>&1`);
  }

  get #cgroup(): string {
    return cgroupOf(this.#disks, this.name);
  }
}

/** Returns the path of a container's cgroup, which exists while the container is running. */
export function cgroupOf({ directory }: Pick<Disks, 'directory'>, name: string): string {
  const mark = createHash('sha256').update(directory).digest('hex').slice(0, 8);
  return join(ownCgroup() ?? '', `holdfast-${mark}-${name}`);
}

/** Removes the cgroup of a container that was killed instead of powered off. @throws HoldfastError TIMEOUT */
export async function removeContainerCgroup(disks: Pick<Disks, 'directory'>, name: string): Promise<void> {
  const group = cgroupOf(disks, name);
  // Retry, because the container's last processes may still be exiting.
  await waitUntil(
    { operation: `the cleanup of ${name}`, timeoutMs: 10_000 },
    () => !existsSync(group) || removeCgroup(group),
  );
}

/** Runs a script in the image that all containers boot from, after resetting it. Extra arguments start at `$0`. */
export function changeImage(disks: Disks, script: string, ...words: string[]): Promise<string> {
  const [command = '', ...args] = unshared(disks.base, 'image', disks);
  return runProgram(command, [...args, 'sh', '-c', `set -e\n${RESET_IMAGE}\n${script}`, ...words], 120_000);
}

function unshared(layers: string, name: string, disks: Disks): string[] {
  const { directory, shared, folders = [], loopDevice = '' } = disks;
  const flags = ['-n', '-m', '-p', '-u', '-i', '-C', '--fork', '--kill-child'];
  const words = [layers, join(directory, name), name, shared, String(loopDevice), folders.join(':')];
  return ['unshare', ...flags, 'sh', '-c', INIT, 'init', ...words];
}

/** Returns why systemd containers cannot run on this host, or undefined if they can. */
export function whyNoContainers(): string | undefined {
  if (process.getuid?.() !== 0) return 'root privileges are required';
  for (const program of ['/lib/systemd/systemd', '/usr/bin/nsenter'])
    if (!existsSync(program)) return `${program} is missing`;
  if (!LOGIN_PATH.split(':').some((directory) => existsSync(join(directory, 'pivot_root'))))
    return 'pivot_root is missing, which Debian has in the package util-linux-extra';
  if (ownCgroup() === undefined) return 'no writable cgroup v2 hierarchy was found';
  return spawnSync('unshare', ['-n', '-m', '-p', '-u', '-i', '-C', '--fork', 'true']).status === 0
    ? undefined
    : 'root is not permitted to create namespaces';
}

/** Returns this process's cgroup v2 directory, if writable. The containers' cgroups are created below it. */
function ownCgroup(): string | undefined {
  const [, mount] =
    /^(?:\S+ ){4}(\S+) .* - cgroup2 /m.exec(readFileSync('/proc/self/mountinfo', 'utf8')) ?? [];
  const [, own = ''] = /^0::(.*)$/m.exec(readFileSync('/proc/self/cgroup', 'utf8')) ?? [];
  const path = mount && join(mount, own);
  if (!path) return undefined;
  try {
    accessSync(path, constants.W_OK);
    return path;
  } catch {
    // Inside most containers the cgroup is read-only.
    return undefined;
  }
}

/** Removes a cgroup tree from the leaves upwards. Throws while a cgroup still has processes. */
function removeCgroup(path: string): boolean {
  for (const entry of readdirSync(path, { withFileTypes: true }))
    if (entry.isDirectory()) removeCgroup(join(path, entry.name));
  rmdirSync(path);
  return true;
}
