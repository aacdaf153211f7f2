import { createHash } from 'node:crypto';
import {
  closeSync,
  constants,
  mkdirSync,
  openSync,
  readdirSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';
import { AgentError, pathExists, unlessAbsent } from '@holdfast/agent-sdk';
import { isNamed, listMounts, type Mount, otherNamespaces, resolvePath } from './mounts.ts';

/**
 * Finds the mounts that keep a resource's device in use while the resource's own directory is unmounted. A marker file
 * for each resource's mount point distinguishes the mounts of other resources from those that the cluster did not make.
 */
export class OtherMounts {
  readonly #runFolder: string;
  readonly #directory: string;

  constructor(runFolder: string, directory: string) {
    this.#runFolder = runFolder;
    this.#directory = directory;
  }

  /** Records that the resource has mounted its directory, or is about to. */
  markOwn(): void {
    mkdirSync(this.#runFolder, { recursive: true });
    writeFileSync(this.#markerOf(this.#directory), '');
  }

  unmarkOwn(): void {
    rmSync(this.#markerOf(this.#directory), { force: true });
  }

  /** Returns the mounts of the device in this mount namespace, unless something else is responsible for the device. */
  local(names: readonly string[]): Mount[] {
    const mounts = mountsOf(blockDevices(names), listMounts());
    return this.#isShared(mounts) ? [] : mounts;
  }

  /** Describes what keeps the device in use. Returns undefined if nothing does, or something else is responsible. */
  describe(names: readonly string[]): string | undefined {
    const devices = blockDevices(names);
    if (devices.length === 0) return undefined;
    const local = mountsOf(devices, listMounts());
    if (this.#isShared(local)) return undefined;
    if (local[0] !== undefined) return `is still mounted on ${local[0].directory}`;
    for (const { pid, mounts } of otherNamespaces()) {
      const [mount] = mountsOf(devices, mounts);
      if (mount !== undefined)
        return `is still mounted on ${mount.directory} in the mount namespace of process ${pid}`;
    }
    // Open only a device that this node has mounted. Otherwise its holder could be a node in another container of this
    // host, and an open DRBD secondary can keep its peer from being promoted.
    if (!pathExists(this.#markerOf(this.#directory)) || !devices.some(isHeld)) return undefined;
    return 'is still in use by the kernel, as after a lazy unmount';
  }

  /** Whether one of the mounts is the node's root or belongs to another resource, whose stop will then check. */
  #isShared(mounts: readonly Mount[]): boolean {
    return mounts.some(
      ({ directory }) =>
        directory === '/' || (directory !== this.#directory && pathExists(this.#markerOf(directory))),
    );
  }

  /** Names the marker by a hash, because a path can be longer than a file name. */
  #markerOf(directory: string): string {
    return join(this.#runFolder, `filesystem-${createHash('sha256').update(directory).digest('hex')}`);
  }
}

/** Returns the block devices among the names, and the loop devices of the image files among them. */
function blockDevices(names: readonly string[]): string[] {
  const loops = (unlessAbsent(() => readdirSync('/sys/block')) ?? [])
    .map((name) => `/dev/${name}`)
    .filter((device) => device.startsWith('/dev/loop') && isNamed(device, names));
  return [...names.filter(isBlockDevice).map(resolvePath), ...loops];
}

function isBlockDevice(name: string): boolean {
  return name.startsWith('/') && statSync(name, { throwIfNoEntry: false })?.isBlockDevice() === true;
}

/** Compares sources instead of device numbers, because btrfs reports a number that no block device has. */
function mountsOf(devices: readonly string[], mounts: readonly Mount[]): Mount[] {
  return mounts.filter(({ source }) => source.startsWith('/dev/') && devices.includes(resolvePath(source)));
}

/** Whether a filesystem has the device open, even one that no mount table shows (see O_EXCL in open(2)). */
function isHeld(device: string): boolean {
  try {
    closeSync(openSync(device, constants.O_RDONLY | constants.O_EXCL));
    return false;
  } catch (error) {
    const { code = '', message } = error as NodeJS.ErrnoException;
    // These errors precede the kernel's check for a holder. Those of a failed device follow it.
    if (['EMFILE', 'ENFILE', 'ENOMEM', 'EACCES', 'EPERM'].includes(code)) throw new AgentError(message);
    return code === 'EBUSY';
  }
}
