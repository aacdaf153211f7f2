import {
  closeSync,
  existsSync,
  fsyncSync,
  mkdirSync,
  openSync,
  readdirSync,
  rmSync,
  statSync,
  writeSync,
} from 'node:fs';
import { join } from 'node:path';
import {
  type AgentContext,
  AgentError,
  ArgumentError,
  defineAgent,
  NotConfiguredError,
  NotInstalledError,
  parameter,
  pathExists,
} from '@holdfast/agent-sdk';
import { isBindMount, isReadOnlyMount, isShareableType } from '@holdfast/model';
import { secureDiskAccess } from './disk-access.ts';
import { isNamed, listMounts, type Mount, mountPointOf, resolvePath, usersOf } from './mounts.ts';
import { OtherMounts } from './other-mounts.ts';
import { unmount } from './unmount.ts';

const PARAMETERS = {
  device: parameter.string({
    text: 'Device to mount',
    longText:
      'Block device, image file (mounted through a loop device), -U UUID, -L LABEL, HOST:/PATH of a network ' +
      'filesystem, or a name for filesystems without a device.',
    required: true,
  }),
  directory: parameter.string({
    text: 'Mount point',
    longText: 'Absolute path of the mount point. It is created if it does not exist.',
    required: true,
    uniqueGroup: 'directory',
  }),
  fstype: parameter.string({
    text: 'Filesystem type',
    longText: 'Filesystem type, as for mount -t.',
    required: true,
  }),
  options: parameter.string({
    text: 'Mount options',
    longText: 'Comma-separated options, as for mount -o.',
  }),
  force_unmount: parameter.boolean({
    text: 'Kill processes that use the filesystem',
    longText:
      'If the filesystem is busy during a stop, kill the processes that use it: SIGTERM first, SIGKILL after 5 ' +
      'seconds. If disabled, a busy filesystem fails the stop, and the cluster fences the node.',
    default: true,
  }),
};

type Context = AgentContext<typeof PARAMETERS>;

/** Matches a device given by UUID or label, in the syntax of `mount`. */
const BY_TAG = /^-([UL])\s+(\S+)$/;
/** Mount options of a file system that is no longer writable. Since Linux 6.15, ext4 keeps `rw` after an error. */
const BROKEN = ['ro', 'emergency_ro', 'shutdown'] as const;
const BLKID_NOT_FOUND = 2;
const STATUS_DIRECTORY = '.holdfast-status';

/** Resource agent that mounts a file system. */
export const filesystem = defineAgent({
  name: 'filesystem',
  version: '1.0',
  shortText: 'Mounted filesystem',
  longText:
    'Mounts and unmounts a filesystem, killing processes that still use it. A filesystem that the kernel made ' +
    'read-only after an error counts as failed. With OCF_CHECK_LEVEL 10 the monitor also reads the directory; ' +
    'with 20 it also writes and syncs a file in it. Requires Linux and root.',
  parameters: PARAMETERS,
  times: {
    start: { timeoutMs: 60_000 },
    stop: { timeoutMs: 60_000 },
    monitor: { timeoutMs: 40_000, intervalMs: 20_000 },
  },

  async validate({ parameters }) {
    if (!parameters.directory.startsWith('/') || resolvePath(parameters.directory) === '/') {
      throw new NotConfiguredError(
        `parameter directory: invalid mount point "${parameters.directory}": expected an absolute path other than /`,
      );
    }
  },

  async monitor(context) {
    const mount = await findMount(context);
    if (mount === undefined) {
      // A start needs no check: on one node, all mounts of a device share one instance of the filesystem.
      if (context.operation !== 'start') requireUnused(context, await exclusiveNames(context));
      otherMounts(context).unmarkOwn();
      return 'stopped';
    }
    markMounted(context);
    const wanted = optionsOf(context);
    const broken = BROKEN.find((option) => mount.options.includes(option));
    if (broken !== undefined && !wanted.includes(broken)) {
      throw new AgentError(`${mount.directory} has become read-only (${broken}): see the kernel log`);
    }
    if (context.checkLevel >= 10) readdirSync(mount.directory);
    if (context.checkLevel >= 20) writeStatus(mount.directory, context.instance);
    return 'running';
  },

  async start(context) {
    const { device, directory, fstype, options } = context.parameters;
    const source = isBind(context) ? undefined : (await sourceNames(context))?.[0];
    const required = source
      ? await secureDiskAccess(context, { source, fstype, options: optionsOf(context) })
      : [];
    mkdirSync(directory, { recursive: true });
    const path = resolvePath(directory);
    const all = [
      ...(isImage(device) ? ['loop'] : []),
      ...(options === undefined ? [] : [options]),
      ...required,
    ];
    const args = [
      '-t',
      fstype,
      ...(all.length === 0 ? [] : ['-o', all.join(',')]),
      ...(BY_TAG.test(device) ? device.split(/\s+/) : [device]),
      path,
    ];
    markMounted(context);
    const before = mountsOn(path).length;
    const result = await context.run('mount', args, { timeoutMs: context.remainingMs });
    if (result.code === 0) return undoUnrecognized(context, mountsOn(path)[before]);
    // Keep the marker, because the kernel may still complete the mount.
    if (result.code === 128) throw new AgentError(`timed out mounting ${device}: see the kernel log`);
    otherMounts(context).unmarkOwn();
    if (result.code === 127) throw new NotInstalledError('the mount command is not installed');
    const firstLine = result.stderr.trim().split('\n')[0];
    // mount(8) has no exit code of its own for a missing device, so match the message.
    if (/special device .* does not exist|can't find/.test(firstLine ?? ''))
      throw new ArgumentError(`${firstLine}`);
    throw new AgentError(`mount failed: ${firstLine}`);
  },

  async stop(context) {
    const path = mountPointOf(context.parameters.directory);
    // A mount that is hidden or cannot be identified counts as the resource's.
    const isMounted = await findMount(context).then(
      (mount) => mount !== undefined,
      () => true,
    );
    if (isMounted && !(await unmount(context, path, () => true)))
      throw new AgentError(`${path} is busy: used by processes ${usersOf(path).join(' ')}`);
    await releaseDevice(context);
  },
});

/** Undoes a new mount that a monitor or a stop would take for that of another device. @throws AgentError if so */
async function undoUnrecognized(context: Context, added: Mount | undefined): Promise<void> {
  if (added === undefined || (await findMount(context)) !== undefined) return;
  await context.runChecked('umount', [added.directory], { timeoutMs: context.remainingMs });
  throw new AgentError(
    `parameter device: the kernel lists ${context.parameters.device} as ${added.source}; ` +
      'use that name, -U UUID or -L LABEL',
  );
}

function mountsOn(path: string): Mount[] {
  return listMounts().filter((each) => each.directory === path);
}

/** Unmounts the device's other mounts in this namespace, and waits for those elsewhere to go. @throws AgentError */
async function releaseDevice(context: Context): Promise<void> {
  const names = await exclusiveNames(context);
  const others = otherMounts(context);
  for (const { directory, source } of others.local(names).reverse()) {
    context.log('warn', `${context.parameters.device} is also mounted on ${directory}: unmounting it`);
    await unmount(context, directory, (mount) => mount.source === source);
  }
  if (!(await context.waitUntil(() => others.describe(names) === undefined))) requireUnused(context, names);
}

/** @throws AgentError if the device is in use, although the resource's directory is unmounted */
function requireUnused(context: Context, names: readonly string[]): void {
  const use = otherMounts(context).describe(names);
  if (use !== undefined) throw new AgentError(`${context.parameters.device} ${use}`);
}

/** Returns the names of the device if only one node at a time may mount it, and otherwise none. */
async function exclusiveNames(context: Context): Promise<string[]> {
  const options = optionsOf(context);
  const isShareable = isReadOnlyMount(options) || isShareableType(context.parameters.fstype, options);
  return isShareable || isBind(context) ? [] : ((await sourceNames(context)) ?? []);
}

/** A bind mount gets no marker, because its stop does not check the device, and so cannot take over that duty. */
function markMounted(context: Context): void {
  if (!isBind(context)) otherMounts(context).markOwn();
}

function otherMounts({ runFolder, parameters }: Context): OtherMounts {
  return new OtherMounts(runFolder, mountPointOf(parameters.directory));
}

/**
 * Returns the mount of the resource's device on its directory, or undefined if there is certainly none.
 * @throws AgentError if a mount there cannot be identified, or another mount hides the resource's
 */
async function findMount(context: Context): Promise<Mount | undefined> {
  const path = mountPointOf(context.parameters.directory);
  const mounts = mountsOn(path);
  const topmost = mounts.at(-1);
  // For a bind mount the kernel shows the underlying device, so the source cannot be compared.
  if (topmost === undefined || isBind(context)) return topmost;
  const names = await sourceNames(context);
  if (names === undefined)
    throw new AgentError(
      `cannot identify the filesystem mounted on ${path}: device ${context.parameters.device} not found`,
    );
  const ours = mounts.find((mount) => isNamed(mount.source, names));
  if (ours !== undefined && ours !== topmost)
    throw new AgentError(`${topmost.source} is mounted over ${path}`);
  return ours;
}

function optionsOf({ parameters }: Context): string[] {
  return (parameters.options ?? '').split(',');
}

function isBind(context: Context): boolean {
  return isBindMount(optionsOf(context));
}

/** Returns the names that the kernel may show for the device, or undefined if the device is missing. */
async function sourceNames(context: Context): Promise<string[] | undefined> {
  const { device } = context.parameters;
  const byTag = BY_TAG.exec(device);
  if (byTag === null) {
    if (device.startsWith('/') && !existsSync(device)) return undefined;
    return [device, device.replace(/(?<=.)\/$/, ''), resolvePath(device)];
  }
  const path = await findByTag(context, byTag[1]!, byTag[2]!);
  return path === undefined ? undefined : [path, resolvePath(path)];
}

/** Finds a device by UUID (`U`) or label (`L`). If `blkid` fails, the links of udev decide. @throws AgentError */
async function findByTag(context: Context, tag: string, value: string): Promise<string | undefined> {
  const { code, stdout } = await context.run('blkid', [`-${tag}`, value]);
  if (code === BLKID_NOT_FOUND) return undefined;
  if (code === 0 && stdout.startsWith('/')) return stdout.trim();
  const link = `/dev/disk/by-${tag === 'U' ? 'uuid' : 'label'}/${value}`;
  if (pathExists(link)) return link;
  // udev escapes other characters in the name of a link.
  if (pathExists('/dev/disk/by-uuid') && /^[\w.-]+$/.test(value)) return undefined;
  throw new AgentError(
    `cannot look up the device -${tag} ${value}: blkid gave no result (exit code ${code})`,
  );
}

function isImage(device: string): boolean {
  try {
    return statSync(device).isFile();
  } catch {
    return false;
  }
}

function writeStatus(directory: string, instance: string): void {
  mkdirSync(join(directory, STATUS_DIRECTORY), { recursive: true });
  const path = join(directory, STATUS_DIRECTORY, instance);
  const file = openSync(path, 'w');
  try {
    writeSync(file, `${new Date().toISOString()}\n`);
    fsyncSync(file);
  } finally {
    closeSync(file);
    rmSync(path, { force: true });
  }
}
