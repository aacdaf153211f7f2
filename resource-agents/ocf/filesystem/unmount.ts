import type { AgentContext } from '@holdfast/agent-sdk';
import { listMounts, type Mount, usersOf } from './mounts.ts';

type Context = AgentContext & { readonly parameters: { readonly force_unmount: boolean } };

/** Time that processes using the file system get after SIGTERM before they are killed. */
const TERM_MS = 5000;

/**
 * Unmounts the filesystems at and below a path in the reverse order of mounting, until none of them is a target.
 * @returns false if one stays busy
 */
export async function unmount(
  context: Context,
  path: string,
  isTarget: (mount: Mount) => boolean,
): Promise<boolean> {
  const killBelowMs = context.remainingMs - Math.min(TERM_MS, context.remainingMs / 2);
  // List the mounts again after each unmount, which may have propagated to others.
  const next = () => {
    const below = listMounts().filter(({ directory }) => `${directory}/`.startsWith(`${path}/`));
    return below.some(isTarget) ? below.at(-1) : undefined;
  };
  await context.waitUntil(async () => {
    for (let mount = next(); mount !== undefined; mount = next()) {
      const result = await context.run('umount', [mount.directory], { timeoutMs: context.remainingMs });
      if (result.code === 0) continue;
      context.log('info', result.stderr.trim());
      if (!context.parameters.force_unmount) return true;
      signalUsers(context, path, context.remainingMs < killBelowMs ? 'SIGKILL' : 'SIGTERM');
      return false;
    }
    return true;
  });
  return next() === undefined;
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
