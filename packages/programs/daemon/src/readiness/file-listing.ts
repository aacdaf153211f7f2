import { createHash } from 'node:crypto';
import { createReadStream, type Stats } from 'node:fs';
import { glob, readdir, readlink, stat } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import { GUARD_FILE } from '@holdfast/executor';
import type { UntestedFiles } from './configuration-files.ts';
import { appearsLater, isAbsence, isBelow, readStart } from './host-files.ts';

/** The limits for one listing. */
const MAX_FILES = 500;
const MAX_DIRECTORIES = 2000;
const MAX_MEBIBYTES = 64;
const MAX_DEPTH = 16;
const MAX_NAMED = 100;
const MAX_PROCESSES = 50;
const UNIT_DIRECTORY = '/etc/systemd/system';
const ACCOUNTS_VALID_MS = 10_000;

/** The names of caches, and of the copies that editors, administrators and package managers leave behind. */
const LITTER = new RegExp(
  `^(?:${[
    String.raw`__pycache__|.*\.py[co]|\.\w*cache|\.git|\.nfs[\da-f]+`,
    String.raw`.*~|#.*#|\.#.*|\..*\.sw[a-p]|.*\.(?:bak|old|orig|rej|save)(?:[.-]?[\d-]+)?`,
    String.raw`.*\.(?:dpkg|ucf)-\w+|.*\.rpm(?:new|save|orig)`,
  ].join('|')})$`,
);

/** The files of a package that other programs read, and that cannot keep its unit from starting. */
const NOT_THE_SERVERS =
  /\/etc\/(?:init|init\.d|sv|systemd|cron\.\w+|logrotate\.d|logcheck|rsyslog\.d|ufw|network|ppp|bash_completion\.d)\//;

/** What is compared for a resource. */
export interface FileSet extends UntestedFiles {
  readonly id: string;
  /** The entries of `same-files`. */
  readonly sameFiles: readonly string[];
  /** The names of its units. */
  readonly units: readonly string[];
}

export interface Entry {
  readonly path: string;
  /** Absent for a directory, and for a file that only has to exist. */
  readonly digest?: string;
  readonly modifiedMs: number;
  /** The user and the group by name, because each host numbers its system accounts as it likes. */
  readonly owner: string;
  readonly mode: number;
}

/** Files on one host, or why they could not be listed. */
export type Listing = readonly Entry[] | string;

export interface Listings {
  /** From `same-files`. */
  readonly declared: Listing;
  readonly unit: Listing;
  /** The configuration that no test reads. */
  readonly configuration: Listing;
  /** The paths that this configuration or the unit names. */
  readonly named: Listing;
}

interface Walk {
  readonly found: Map<string, Stats>;
  readonly isExcluded: (path: string) => boolean;
  files: number;
}

interface Content {
  readonly stamp: string;
  readonly digest: string;
  /** The paths that the file names, once they have been needed. */
  named?: readonly string[];
}

/** Lists the files of resources. A file is read again only after it has changed. */
export class FileLister {
  readonly #contents = new Map<string, Map<string, Content>>();
  #accounts: { readonly atMs: number; readonly names: readonly Map<number, string>[] } | undefined;

  /** Forgets the resources that are no longer configured. */
  keepOnly(ids: ReadonlySet<string>): void {
    for (const id of this.#contents.keys()) if (!ids.has(id)) this.#contents.delete(id);
  }

  /** @param skipped the paths that the standby does not have yet */
  async list(set: FileSet, skipped: readonly string[]): Promise<Listings> {
    const patterns = set.sameFiles.map((each) => each.replace(/(?<=.)\/+$/, ''));
    const exclusions = patterns.flatMap((each) => (each.startsWith('!') ? matcherOf(each.slice(1)) : []));
    const isExcluded = (path: string) => isBelow(path, skipped) || exclusions.some((each) => each.test(path));
    const before = this.#contents.get(set.id);
    const contents = new Map<string, Content>();
    const listing = (roots: readonly string[]) =>
      orProblem(async () => {
        const entries: Entry[] = [];
        for (const [path, stats] of await find(roots, isExcluded)) {
          const content = stats.isFile() ? await contentOf(path, stats, before?.get(path)) : undefined;
          if (content) contents.set(path, content);
          entries.push({ ...(await this.#entryOf(path, stats)), ...(content && { digest: content.digest }) });
        }
        return entries;
      });
    const invalid = patterns.find((each) => !/^[!/]/.test(each));
    const declared =
      invalid === undefined
        ? await listing(patterns.filter((each) => each.startsWith('/')))
        : `same-files: "${invalid}" is not an absolute path`;
    const unit = await listing(unitPathsOf(set.units));
    const configuration = await listing([...set.configuration, ...(await packagedFiles(set.packageLists))]);
    this.#contents.set(set.id, contents);
    const paths = [...set.needed];
    for (const { path } of typeof configuration === 'string' ? [] : configuration) {
      const content = contents.get(path);
      if (!content) continue;
      content.named ??= await pathsNamedIn(path);
      paths.push(...content.named);
    }
    const named = await orProblem(() => this.#existing(paths, isExcluded, skipped));
    return { declared, unit, configuration, named };
  }

  /** A server creates its files below /var itself, so only their directories must exist. */
  async #existing(paths: readonly string[], isExcluded: Walk['isExcluded'], skipped: readonly string[]) {
    const entries: Entry[] = [];
    const own = [...new Set(paths.filter((each) => each.startsWith('/')))].slice(0, MAX_NAMED);
    for (const path of new Set(own.flatMap((each) => (isExcluded(each) ? [] : [dirname(each), each])))) {
      const stats = await statIfAny(path);
      const isKept = stats?.isDirectory() || (stats?.isFile() && !isBelow(path, ['/var']));
      if (stats && isKept && !(await appearsLater(path, skipped)))
        entries.push(await this.#entryOf(path, stats));
    }
    return entries;
  }

  async #entryOf(path: string, { uid, gid, mode, mtimeMs }: Stats): Promise<Entry> {
    const atMs = performance.now();
    if (!this.#accounts || atMs - this.#accounts.atMs > ACCOUNTS_VALID_MS)
      this.#accounts = { atMs, names: [await namesIn('/etc/passwd'), await namesIn('/etc/group')] };
    const [users, groups] = this.#accounts.names;
    const owner = `${users?.get(uid) ?? uid}:${groups?.get(gid) ?? gid}`;
    return { path, modifiedMs: mtimeMs, owner, mode: mode & 0o7777 };
  }
}

/** Returns the programs that processes run, unless those have been deleted or belong to a container. */
export async function programsOf(processes: readonly number[]): Promise<string[]> {
  const paths = new Set<string>();
  for (const pid of processes.slice(0, MAX_PROCESSES))
    paths.add(await readlink(`/proc/${pid}/exe`).catch(() => ''));
  const programs: string[] = [];
  for (const path of paths) if (await statIfAny(path)) programs.push(path);
  return programs;
}

/** Returns a test for the paths at and below a pattern. One that is not absolute applies at any depth. */
export function matcherOf(pattern: string): RegExp {
  const wildcards: Readonly<Record<string, string>> = {
    '**/': '(?:.*/)?',
    '**': '.*',
    '*': '[^/]*',
    '?': '[^/]',
  };
  const source = pattern.replace(/\*\*\/?|[*?]|[^*?]+/g, (part) => wildcards[part] ?? RegExp.escape(part));
  return new RegExp(`${pattern.startsWith('/') ? '^' : '/'}${source}(?:/|$)`);
}

async function orProblem(list: () => Promise<Entry[]>): Promise<Listing> {
  try {
    return await list();
  } catch (error) {
    const { message } = error as Error;
    return error instanceof RangeError ? message : `a file cannot be compared: ${message}`;
  }
}

async function packagedFiles(lists: readonly string[]): Promise<string[]> {
  const paths: string[] = [];
  for (const list of lists) paths.push(...((await readStart(list))?.match(/^\/.*/gm) ?? []));
  return paths.filter((path) => !NOT_THE_SERVERS.test(path));
}

/** The files of packages are left out, because they differ for as long as a rolling upgrade takes. */
function unitPathsOf(units: readonly string[]): string[] {
  const names = new Set(units.flatMap((name) => [name, name.replace(/@.*\./, '@.')]));
  return [...names].flatMap((name) => [join(UNIT_DIRECTORY, name), join(UNIT_DIRECTORY, `${name}.d`)]);
}

async function find(roots: readonly string[], isExcluded: Walk['isExcluded']): Promise<Map<string, Stats>> {
  const walk: Walk = { found: new Map(), isExcluded, files: 0 };
  for (const root of roots) {
    // A file that is named in full is compared, whatever it is called.
    if (!/[*?]/.test(root)) await collect(root, walk, 0);
    else
      for (const path of (await Array.fromAsync(glob(root, { followSymlinks: true }))).sort()) {
        const matched = path.slice(root.lastIndexOf('/', root.search(/[*?]/)));
        if (!matched.split('/').some((name) => LITTER.test(name))) await collect(path, walk, 0);
      }
  }
  const bytes = [...walk.found.values()].reduce((sum, each) => sum + (each.isFile() ? each.size : 0), 0);
  if (bytes > MAX_MEBIBYTES * 2 ** 20)
    throw new RangeError(`there are more than ${MAX_MEBIBYTES} MiB to compare`);
  return walk.found;
}

async function collect(path: string, walk: Walk, depth: number): Promise<void> {
  // systemd reads only the drop-ins with this suffix.
  const isUnread = isBelow(path, [UNIT_DIRECTORY]) && !path.endsWith('.conf');
  const isIgnored = depth > 0 && (isUnread || LITTER.test(basename(path)));
  // Each node writes its own guards.
  if (isIgnored || basename(path) === GUARD_FILE || walk.isExcluded(path) || walk.found.has(path)) return;
  const stats = await statIfAny(path);
  if (!stats?.isFile() && !stats?.isDirectory()) return;
  walk.found.set(path, stats);
  if (stats.isFile() && ++walk.files > MAX_FILES)
    throw new RangeError(`there are more than ${MAX_FILES} files to compare`);
  if (stats.isFile()) return;
  if (depth === MAX_DEPTH || walk.found.size - walk.files > MAX_DIRECTORIES)
    throw new RangeError(
      `there are more than ${MAX_DIRECTORIES} directories, or ${MAX_DEPTH} levels, to compare`,
    );
  for (const name of (await readdir(path)).sort()) await collect(join(path, name), walk, depth + 1);
}

export function statIfAny(path: string): Promise<Stats | undefined> {
  return stat(path).catch((error) => (isAbsence(error) ? undefined : Promise.reject(error)));
}

async function contentOf(path: string, stats: Stats, known: Content | undefined): Promise<Content> {
  const stamp = `${stats.ino} ${stats.size} ${stats.mtimeMs} ${stats.ctimeMs}`;
  if (known?.stamp === stamp) return known;
  const hash = createHash('sha256');
  for await (const chunk of createReadStream(path)) hash.update(chunk);
  return { stamp, digest: hash.digest('base64') };
}

async function pathsNamedIn(path: string): Promise<string[]> {
  const text = (await readStart(path, 1 << 18)) ?? '';
  return text.replace(/(?:^|\s)(?:#|;|\/\/).*$/gm, '').match(/(?<=^|[\s"'=:,[])\/\w[\w./@+-]*\w/gm) ?? [];
}

async function namesIn(database: string): Promise<Map<number, string>> {
  const rows = ((await readStart(database, 1 << 18)) ?? '').matchAll(/^([^:\n]+):[^:\n]*:(\d+):/gm);
  // The first name of a number is the one that programs print.
  return new Map([...rows].reverse().map(([, name = '', id]) => [Number(id), name]));
}
