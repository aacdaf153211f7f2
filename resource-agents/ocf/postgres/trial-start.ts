import {
  chownSync,
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
} from 'node:fs';
import { tmpdir, totalmem } from 'node:os';
import { join, resolve } from 'node:path';
import { allGroups, identityOf, runAsServerUser, versionOf } from '../../shared/database/server-programs.ts';
import type { Context } from './parameters.ts';

/** The first version that computes `shared_memory_size`. */
const FULL_TRIAL_SERIES = 15;
const BLOCK_BYTES = 8192;
const MEBIBYTE = 2 ** 20;

type Show = (name: string) => Promise<string>;

class TrialError extends Error {}

/**
 * Returns why a server would not start with a configuration file. To print `shared_memory_size`, `postgres -C` does all
 * that a start does before it allocates memory: it checks the settings against each other, and loads the libraries and
 * the TLS files. It also locks the data directory, so it gets one of links. It changes no data.
 * @param overrides `NAME=VALUE`, for settings that postgresql.auto.conf is about to give up
 */
export async function startProblem(
  context: Context,
  file: string,
  overrides: readonly string[] = [],
): Promise<string | undefined> {
  const { pgdata, options } = context.parameters;
  const links = mkdtempSync(join(tmpdir(), 'holdfast-trial-'));
  try {
    for (const name of readdirSync(pgdata).filter((each) => !each.startsWith('postmaster.')))
      symlinkSync(resolve(pgdata, name), join(links, name));
    const { uid, gid } = await identityOf(context);
    if (uid !== undefined) chownSync(links, uid, gid ?? -1);
    const settings = [`config_file=${file}`, `data_directory=${links}`, ...overrides];
    const common = ['-D', links, ...optionWords(options), ...settings.flatMap((each) => ['-c', each])];
    const groups = await allGroups(context);
    const show: Show = async (name) => {
      const { code, stdout, stderr } = await runAsServerUser(
        context,
        'postgres',
        ['-C', name, ...common],
        10_000,
        groups,
      );
      if (code !== 0) throw new TrialError(causeIn(stderr));
      return stdout.trim();
    };
    const isFull =
      Number(versionOf(pgdata)) >= FULL_TRIAL_SERIES && existsSync(join(pgdata, 'global/pg_control'));
    return await (isFull ? fullTrial(show) : partialTrial(context, show));
  } catch (error) {
    if (error instanceof TrialError) return error.message;
    throw error;
  } finally {
    rmSync(links, { recursive: true, force: true });
  }
}

/** Splits the parameter `options`. pg_ctl passes it through a shell, so it may have quotes. */
export function optionWords(options: string): string[] {
  const words = options.match(/(?:'[^']*'|"[^"]*"|\S)+/g) ?? [];
  return words.map((each) => each.replace(/(['"])(.*?)\1/g, '$2'));
}

async function fullTrial(show: Show): Promise<string | undefined> {
  const bytes = Number(await show('shared_memory_size')) * MEBIBYTE;
  if (bytes >= totalmem()) return 'shared_buffers exceeds the memory';
  return (await show('huge_pages')) === 'on' ? hugePagesProblem(bytes) : undefined;
}

/** An older server, or one without data, only parses the file. Its rules for a key are applied here (manual, "Secure TCP/IP Connections"). */
async function partialTrial(context: Context, show: Show): Promise<string | undefined> {
  const bytes = Number(await show('shared_buffers')) * BLOCK_BYTES;
  if (bytes >= totalmem()) return 'shared_buffers exceeds the memory';
  const lacksPages = (await show('huge_pages')) === 'on' ? hugePagesProblem(bytes) : undefined;
  if (lacksPages !== undefined || (await show('ssl')) !== 'on') return lacksPages;
  const key = resolve(context.parameters.pgdata, await show('ssl_key_file'));
  const {
    uid = process.getuid?.(),
    gid,
    groups = [],
  } = { ...(await identityOf(context)), ...(await allGroups(context)) };
  const found = statSync(key, { throwIfNoEntry: false });
  if (!found) return undefined;
  const isOwn = found.uid === uid && (found.mode & 0o477) === 0o400;
  const isShared = found.uid === 0 && (found.mode & 0o077) === 0o040 && [gid, ...groups].includes(found.gid);
  return isOwn || isShared
    ? undefined
    : `${key} must belong to the server's user with mode 0600, or to root and one of that user's groups with mode 0640`;
}

function hugePagesProblem(bytes: number): string | undefined {
  const [, kibibytes = 0] = /^Hugetlb: +(\d+) kB/m.exec(readFileSync('/proc/meminfo', 'latin1')) ?? [];
  return Number(kibibytes) * 1024 >= bytes
    ? undefined
    : `huge_pages=on needs ${Math.ceil(bytes / MEBIBYTE)} MiB of huge pages: raise vm.nr_hugepages`;
}

/** An error in a file is named before the last message, which says only that there are some. */
function causeIn(output: string): string {
  const messages = [...output.matchAll(/: {2}(.+)/g)].map(([, message = '']) => message);
  return (
    messages
      .slice(0, 3)
      .join('; ')
      .replace(/ in file "[^"]*" line \d+|; configuration file .* contains errors/g, '') ||
    output.trim().split('\n').at(-1) ||
    'postgres -C has failed'
  );
}
