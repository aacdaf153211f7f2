import { closeSync, readdirSync, readFileSync, readlinkSync } from 'node:fs';

const FIRST_OWN = 3;
const CLOSE_ON_EXEC = 0o2000000;
/** Descriptor types that Node opens for itself at startup: event queues, and pipes with both ends open. */
const NODES_OWN = /^(anon_inode|pipe):/;

/**
 * Closes all inherited file descriptors except stdin, stdout and stderr. LevelDB opens its files without close-on-exec,
 * so a writable descriptor of the cluster's store would otherwise leak to services of any user. So would the
 * descriptors of a parent shell. Must be called before anything is opened or spawned. Returns the /proc link targets of
 * the closed descriptors.
 */
export function closeInheritedDescriptors(processDirectory = '/proc/self'): string[] {
  const open = listDescriptors(processDirectory);
  const closed: string[] = [];
  for (const { descriptor, target, inheritable } of open) {
    const ends = open.filter((other) => other.target === target).length;
    const isOwn = !inheritable && NODES_OWN.test(target) && (ends > 1 || !target.startsWith('pipe:'));
    if (isOwn) continue;
    closeSync(descriptor);
    closed.push(target);
  }
  return closed;
}

interface OpenDescriptor {
  readonly descriptor: number;
  /** Target of the descriptor: a path, or `socket:[INODE]` and the like. */
  readonly target: string;
  /** Whether a child process would inherit the descriptor (close-on-exec is not set). */
  readonly inheritable: boolean;
}

/** Lists this process's open descriptors. Returns none if there is no /proc. */
function listDescriptors(processDirectory: string): OpenDescriptor[] {
  const found: OpenDescriptor[] = [];
  for (const name of namesIn(`${processDirectory}/fd`)) {
    const descriptor = Number(name);
    if (descriptor < FIRST_OWN) continue;
    try {
      const target = readlinkSync(`${processDirectory}/fd/${name}`);
      const flags = /^flags:\s*(\d+)/m.exec(readFileSync(`${processDirectory}/fdinfo/${name}`, 'utf8'));
      const inheritable = (Number.parseInt(flags?.[1] ?? '0', 8) & CLOSE_ON_EXEC) === 0;
      found.push({ descriptor, target, inheritable });
    } catch {
      // This was the descriptor used to read the directory, and it is already closed.
    }
  }
  return found;
}

function namesIn(directory: string): string[] {
  try {
    return readdirSync(directory);
  } catch {
    return [];
  }
}
