import { createHash } from 'node:crypto';
import { createReadStream, type Stats } from 'node:fs';
import { readdir, stat } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { GUARD_FILE } from '@holdfast/executor';
import { codec } from '@holdfast/model';
import type { PeerService } from '../peers/peer-services.ts';
import { type AbsentStorage, type CheckResult, unchecked, unready } from './check-result.ts';
import { appearsLater, isAbsence, isBelow } from './host-files.ts';

/*
 * A standby compares its files with those of the active node. The digests travel only between the two daemons, because
 * the digest of a short secret could be guessed.
 */

/** The limits for one resource. */
const MAX_FILES = 500;
const MAX_MEBIBYTES = 64;
const MAX_DEPTH = 16;
const UNIT_DIRECTORY = '/etc/systemd/system';

/** What is compared for a resource. */
export interface FileSet {
  readonly id: string;
  /** The entries of `same-files`. */
  readonly sameFiles: readonly string[];
  /** The names of its units. */
  readonly units: readonly string[];
}

/** A file's path, its digest, and its modification time in epoch milliseconds. */
type Entry = readonly [path: string, digest: string, modifiedMs: number];
/** The files of a resource on one host, or why they could not be listed. */
type Listing = readonly Entry[] | string;

export interface FilesRequest {
  /** The directories that the standby has not mounted. */
  readonly skipped: readonly string[];
  readonly digests: readonly (readonly [id: string, digest: string])[];
}

export interface FilesResponse {
  /** The listings of the resources whose digests differ. */
  readonly listings: readonly (readonly [id: string, listing: Listing])[];
}

const { lenient, list, scalar, text } = codec;
const pairs = <T>() => list(scalar<readonly [string, T]>('must be a pair', Array.isArray), Infinity);

export const FILES_SERVICE: PeerService<FilesRequest, FilesResponse> = {
  protocol: '/holdfast/files/1',
  request: lenient({ skipped: list(text), digests: pairs<string>() }),
  response: lenient({ listings: pairs<Listing>() }),
  timeoutMs: () => 20_000,
  // The checks run one at a time, so a lost node would hold up the others.
  needsLink: true,
};

/** Lists and compares the files that must be equal. A file is read again only after it has changed. */
export class SameFiles {
  readonly #digests = new Map<
    string,
    ReadonlyMap<string, { readonly stamp: string; readonly digest: string }>
  >();

  /** Forgets the resources that are no longer configured. */
  keepOnly(ids: ReadonlySet<string>): void {
    for (const id of this.#digests.keys()) if (!ids.has(id)) this.#digests.delete(id);
  }

  /**
   * Compares the files of resources with those on their active node.
   * @param ask sends a request to that node, and returns undefined if it does not respond
   */
  async compare(
    sets: readonly FileSet[],
    { node, storage }: { readonly node: string; readonly storage: AbsentStorage },
    ask: (request: FilesRequest) => Promise<FilesResponse | undefined>,
  ): Promise<Map<string, CheckResult>> {
    const own = new Map<string, Listing>();
    for (const set of sets) own.set(set.id, await this.#list(set, storage.directories));
    const response = await ask({
      skipped: storage.directories,
      digests: [...own].map(([id, listing]) => [id, digestOf(listing)]),
    });
    const theirs = new Map(response?.listings);
    const results = new Map<string, CheckResult>();
    for (const { id, sameFiles } of sets) {
      const listing = own.get(id) ?? [];
      const result = response
        ? await difference(listing, theirs.get(id) ?? listing, node, storage)
        : unchecked(`${node} does not compare its files`);
      results.set(id, result ?? unmatched(sameFiles, listing, storage));
    }
    return results;
  }

  /** Handles a standby's request. Only the paths in this node's own configuration are read. */
  async answer(
    { digests, skipped }: FilesRequest,
    setOf: (id: string) => FileSet | undefined,
  ): Promise<FilesResponse> {
    const listings: [string, Listing][] = [];
    for (const [id, digest] of digests) {
      const set = setOf(id);
      const listing = set ? await this.#list(set, skipped) : 'the active node does not know it';
      if (digestOf(listing) !== digest) listings.push([id, listing]);
    }
    return { listings };
  }

  async #list({ id, sameFiles, units }: FileSet, skipped: readonly string[]): Promise<Listing> {
    const invalid = sameFiles.find((each) => !/^!?\/[^*?]*$/.test(each));
    if (invalid !== undefined) return `same-files: "${invalid}" is not an absolute path without wildcards`;
    const paths = sameFiles.map((each) => each.replace(/(?<=.)\/+$/, ''));
    const excluded = [...skipped, ...paths.flatMap((each) => (each.startsWith('!') ? each.slice(1) : []))];
    const found = new Map<string, Stats>();
    try {
      for (const path of [...unitPathsOf(units), ...paths.filter((each) => each.startsWith('/'))])
        await collect(path, { found, excluded }, 0);
      const bytes = [...found.values()].reduce((sum, { size }) => sum + size, 0);
      if (bytes > MAX_MEBIBYTES * 2 ** 20) return `same-files has more than ${MAX_MEBIBYTES} MiB`;
      return await this.#withDigests(id, found);
    } catch (error) {
      return error instanceof RangeError
        ? error.message
        : `a file cannot be compared: ${(error as Error).message}`;
    }
  }

  async #withDigests(id: string, files: ReadonlyMap<string, Stats>): Promise<Entry[]> {
    const before = this.#digests.get(id);
    const now = new Map<string, { stamp: string; digest: string }>();
    const entries: Entry[] = [];
    for (const [path, { ino, size, mtimeMs, ctimeMs }] of files) {
      const stamp = `${ino} ${size} ${mtimeMs} ${ctimeMs}`;
      const known = before?.get(path);
      const digest = known?.stamp === stamp ? known.digest : await digestOfFile(path);
      now.set(path, { stamp, digest });
      entries.push([path, digest, mtimeMs]);
    }
    this.#digests.set(id, now);
    return entries;
  }
}

/** The files of packages are left out, because they differ for as long as a rolling upgrade takes. */
function unitPathsOf(units: readonly string[]): string[] {
  const names = new Set(units.flatMap((name) => [name, name.replace(/@.*\./, '@.')]));
  return [...names].flatMap((name) => [join(UNIT_DIRECTORY, name), join(UNIT_DIRECTORY, `${name}.d`)]);
}

async function collect(
  path: string,
  walk: { readonly found: Map<string, Stats>; readonly excluded: readonly string[] },
  depth: number,
): Promise<void> {
  // systemd reads only the drop-ins with this suffix.
  const isIgnored = depth > 0 && isBelow(path, [UNIT_DIRECTORY]) && !path.endsWith('.conf');
  // Each node writes its own guards.
  if (isIgnored || basename(path) === GUARD_FILE || isBelow(path, walk.excluded)) return;
  const stats = await stat(path).catch((error) => (isAbsence(error) ? undefined : Promise.reject(error)));
  if (stats?.isFile()) walk.found.set(path, stats);
  if (walk.found.size > MAX_FILES) throw new RangeError(`same-files has more than ${MAX_FILES} files`);
  if (!stats?.isDirectory()) return;
  if (depth === MAX_DEPTH)
    throw new RangeError(`same-files has more than ${MAX_DEPTH} levels of directories`);
  for (const name of (await readdir(path)).sort()) await collect(join(path, name), walk, depth + 1);
}

async function digestOfFile(path: string): Promise<string> {
  const hash = createHash('sha256');
  for await (const chunk of createReadStream(path)) hash.update(chunk);
  return hash.digest('base64');
}

function digestOf(listing: Listing): string {
  const content = typeof listing === 'string' ? listing : listing.map(([path, digest]) => [path, digest]);
  return createHash('sha256').update(JSON.stringify(content)).digest('base64');
}

/** Names the first file that differs. A standby with only newer files is ahead in a deployment, and is not behind. */
async function difference(
  own: Listing,
  theirs: Listing,
  node: string,
  storage: AbsentStorage,
): Promise<CheckResult> {
  if (typeof own === 'string') return unchecked(own);
  if (typeof theirs === 'string') return unchecked(`on ${node}, ${theirs}`);
  const mine = new Map(own.map(([path, ...rest]) => [path, rest]));
  let ahead: string | undefined;
  for (const [path, digest, modifiedMs] of theirs) {
    const [ownDigest, ownMs = 0] = mine.get(path) ?? [];
    mine.delete(path);
    if (ownDigest === digest) continue;
    if (ownDigest !== undefined && ownMs > modifiedMs) ahead ??= `${path} is newer than on ${node}`;
    else if (ownDigest !== undefined) return unready(`${path} differs from the file on ${node}`);
    else if (!(await appearsLater(path, storage.directories)))
      return unready(`it lacks ${path}, which ${node} has`);
  }
  const [extra] = mine.keys();
  const reason = ahead ?? (extra && `it has ${extra}, which ${node} lacks`);
  return reason === undefined ? undefined : { state: 'ahead', reason };
}

/** A mistyped path is equal everywhere. */
function unmatched(sameFiles: readonly string[], listing: Listing, storage: AbsentStorage): CheckResult {
  const paths = sameFiles.flatMap((each) => (each.startsWith('/') ? each.replace(/\/+$/, '') : []));
  const isListed = (path: string) =>
    typeof listing === 'string' || listing.some(([file]) => isBelow(file, [path]));
  const path = paths.find((each) => !isListed(each) && !isBelow(each, storage.directories));
  return path === undefined ? undefined : unchecked(`same-files names ${path}, where there is no file`);
}
