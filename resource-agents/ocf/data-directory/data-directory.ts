import { randomUUID } from 'node:crypto';
import {
  accessSync,
  constants,
  existsSync,
  mkdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs';
import { hostname } from 'node:os';
import { basename, dirname, join, resolve } from 'node:path';
import {
  type AgentContext,
  AgentError,
  defineAgent,
  NotConfiguredError,
  PermissionError,
  parameter,
  unlessAbsent,
} from '@holdfast/agent-sdk';
import { replaceFileSync } from '@holdfast/store/files';

const PARAMETERS = {
  directory: parameter.string({
    text: 'Directory',
    longText: 'Absolute path of the directory. It is created if it does not exist.',
    required: true,
    uniqueGroup: 'directory',
  }),
  mode: parameter.string({ text: 'Permissions of a new directory', default: '0750' }),
};

type Context = AgentContext<typeof PARAMETERS>;

const CLAIM = '.holdfast-claim';

/** Resource agent for a directory that one node holds at a time. */
export const dataDirectory = defineAgent({
  name: 'data-directory',
  version: '1.0',
  shortText: 'Data directory held by one node',
  longText:
    'Creates a directory and records in it which node holds it. It replaces a mount on storage that several nodes ' +
    'can access at once: the node that starts the resource takes the directory over, and the monitor fails on a ' +
    'node that has lost it. Like a mount, it does not itself lock other nodes out; the cluster does. Does not ' +
    'require root.',
  parameters: PARAMETERS,
  times: {
    start: { timeoutMs: 10_000 },
    stop: { timeoutMs: 10_000 },
    monitor: { timeoutMs: 10_000, intervalMs: 10_000 },
  },

  async validate({ parameters }) {
    if (!parameters.directory.startsWith('/')) {
      throw new NotConfiguredError(`parameter directory: "${parameters.directory}" is not an absolute path`);
    }
    if (!/^0?[0-7]{3}$/.test(parameters.mode)) {
      throw new NotConfiguredError(`parameter mode: "${parameters.mode}" is not an octal mode`);
    }
  },

  async monitor(context) {
    const { directory } = context.parameters;
    if (!isHeld(context)) return 'stopped';
    if (!statSync(directory).isDirectory()) throw new AgentError(`${directory} is not a directory`);
    try {
      accessSync(directory, constants.R_OK | constants.W_OK | constants.X_OK);
    } catch {
      throw new AgentError(`${directory} is not writable`);
    }
    return 'running';
  },

  async start(context) {
    const { directory, mode } = context.parameters;
    const missing = await missingMount(context);
    if (missing !== undefined) throw new AgentError(`${missing} is in /etc/fstab, but is not mounted`);
    try {
      mkdirSync(directory, { recursive: true, mode: Number.parseInt(mode, 8) });
      const before = readText(join(directory, CLAIM));
      if (before !== undefined) context.log('info', `${directory} was held by ${before}`);
      const temporary = join(directory, `${CLAIM}.${process.pid}`);
      const claim = `${holder(context)} since ${new Date().toISOString()} ${randomUUID()}\n`;
      mkdirSync(context.runFolder, { recursive: true });
      writeFileSync(ownClaim(context), claim);
      // A failover waits for this write, and the next start replaces a claim that a power failure has damaged.
      replaceFileSync(join(directory, CLAIM), claim, { temporary, flush: 'none' });
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      if (code === 'EACCES' || code === 'EPERM') throw new PermissionError(message);
      throw new AgentError(message);
    }
  },

  async stop(context) {
    const { directory } = context.parameters;
    try {
      // Remove the claim only if it is ours, because another node may have taken over the directory.
      if (isHeld(context)) rmSync(join(directory, CLAIM), { force: true });
    } catch (error) {
      // Without this node's copy, the claim on failed storage is void.
      context.log('warn', `cannot remove the claim: ${(error as Error).message}`);
    }
    rmSync(ownClaim(context), { force: true });
  },
});

/** Returns the mount point above the directory that /etc/fstab lists, if nothing is mounted there. */
async function missingMount(context: Context): Promise<string | undefined> {
  const mountPoints = async (...options: string[]): Promise<string[]> => {
    const args = ['--json', '--list', '--output=TARGET', ...options];
    const { code, stdout, stderr } = await context.run('findmnt', args);
    // It exits with 1 if it has found nothing.
    if (code !== 0 && code !== 1) throw new AgentError(`cannot list the mounts: ${stderr.trim()}`);
    const { filesystems } = JSON.parse(stdout || '{"filesystems": []}') as {
      filesystems: { target: string | null }[];
    };
    return filesystems.flatMap(({ target }) => (target?.startsWith('/') ? resolve(target) : []));
  };
  // The mount points themselves are not resolved, because an unrelated one may hang.
  const paths = [resolve(context.parameters.directory), physicalPath(context.parameters.directory)];
  const above = (await mountPoints('--fstab')).filter((each) =>
    paths.some((path) => `${path}/`.startsWith(`${each}/`)),
  );
  for (const each of above) if ((await mountPoints('--mountpoint', each)).length === 0) return each;
  return undefined;
}

/** Resolves the symbolic links in the part of a path that exists. */
function physicalPath(path: string): string {
  return existsSync(path) ? realpathSync(path) : join(physicalPath(dirname(path)), basename(path));
}

/** Identifies the resource and its node by a string that is the same in all operations of one daemon. */
function holder(context: Context): string {
  const { HOLDFAST_NODE, HOLDFAST_DEV_NODE } = context.environment;
  return `${context.instance} on ${HOLDFAST_NODE ?? HOLDFAST_DEV_NODE ?? hostname()}`;
}

/** Returns the path of this node's copy of the claim. The copy is gone after a reboot, just as a mount would be. */
function ownClaim(context: Context): string {
  return join(context.runFolder, `data-directory-${context.instance}.claim`);
}

function isHeld(context: Context): boolean {
  const claim = readText(ownClaim(context));
  return claim !== undefined && claim === readText(join(context.parameters.directory, CLAIM));
}

function readText(path: string): string | undefined {
  return unlessAbsent(() => readFileSync(path, 'utf8').trim());
}
