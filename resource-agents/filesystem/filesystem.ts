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
} from '@holdfast/agent-sdk';
import { backingFile, listMounts, type Mount, resolvePath, usersOf } from './mounts.ts';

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
/** Time that processes using the file system get after SIGTERM before they are killed. */
const TERM_MS = 5000;
/** Mount options of a file system that is no longer writable. Since Linux 6.15, ext4 keeps `rw` after an error. */
const BROKEN = ['ro', 'emergency_ro', 'shutdown'] as const;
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
    if (mount === undefined) return 'stopped';
    const wanted = (context.parameters.options ?? '').split(',');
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
    mkdirSync(directory, { recursive: true });
    const path = resolvePath(directory);
    const all = [...(isImage(device) ? ['loop'] : []), ...(options === undefined ? [] : [options])];
    const args = [
      '-t',
      fstype,
      ...(all.length === 0 ? [] : ['-o', all.join(',')]),
      ...(BY_TAG.test(device) ? device.split(/\s+/) : [device]),
      path,
    ];
    const result = await context.run('mount', args, { timeoutMs: context.remainingMs });
    if (result.code === 127) throw new NotInstalledError('the mount command is not installed');
    if (result.code === 0) return;
    const firstLine = result.stderr.trim().split('\n')[0];
    // mount(8) has no exit code of its own for a missing device, so match the message.
    if (/special device .* does not exist|can't find/.test(firstLine ?? ''))
      throw new ArgumentError(`${firstLine}`);
    throw new AgentError(`mount failed: ${firstLine}`);
  },

  async stop(context) {
    const path = resolvePath(context.parameters.directory);
    const killBelowMs = context.remainingMs - Math.min(TERM_MS, context.remainingMs / 2);
    const unmounted = await context.waitUntil(async () => {
      const below = listMounts().filter(
        ({ directory }) => directory === path || directory.startsWith(`${path}/`),
      );
      // Unmount in the reverse order of mounting.
      for (const mount of below.reverse()) {
        const result = await context.run('umount', [mount.directory], { timeoutMs: context.remainingMs });
        if (result.code === 0) continue;
        context.log('info', result.stderr.trim());
        if (!context.parameters.force_unmount) return true;
        signalUsers(context, path, context.remainingMs < killBelowMs ? 'SIGKILL' : 'SIGTERM');
        return false;
      }
      return true;
    });
    if (!unmounted) throw new AgentError(`${path} is busy: used by processes ${usersOf(path).join(' ')}`);
  },
});

/**
 * Returns the mount of the resource's device on its directory, or undefined if there is certainly none.
 * @throws AgentError if a mount there cannot be identified, or another mount hides the resource's
 */
async function findMount(context: Context): Promise<Mount | undefined> {
  const path = resolvePath(context.parameters.directory);
  const mounts = listMounts().filter((each) => each.directory === path);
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

function isNamed(source: string, names: readonly string[]): boolean {
  const backing = backingFile(source);
  return [source, resolvePath(source), ...(backing === undefined ? [] : [backing])].some((name) =>
    names.includes(name),
  );
}

function isBind({ parameters }: Context): boolean {
  return (parameters.options ?? '').split(',').some((option) => option === 'bind' || option === 'rbind');
}

/** Returns the names that the kernel may show for the device, or undefined if the device is missing. */
async function sourceNames(context: Context): Promise<string[] | undefined> {
  const { device } = context.parameters;
  const byTag = BY_TAG.exec(device);
  if (byTag === null) {
    if (device.startsWith('/') && !existsSync(device)) return undefined;
    return [device, device.replace(/(?<=.)\/$/, ''), resolvePath(device)];
  }
  const found = await context.run('blkid', [`-${byTag[1]}`, byTag[2]!]);
  const path = found.stdout.trim();
  return path === '' ? undefined : [path, resolvePath(path)];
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

function signalUsers(context: Context, path: string, signal: NodeJS.Signals): void {
  const users = usersOf(path);
  context.log('info', `${path} is in use by processes ${users.join(' ')}: sending ${signal}`);
  for (const pid of users) {
    try {
      process.kill(pid, signal);
    } catch {
      // The process has already exited.
    }
  }
}
