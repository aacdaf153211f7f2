import { createHash } from 'node:crypto';
import { codec } from '@holdfast/model';
import type { PeerService } from '../peers/peer-services.ts';
import { type CheckResult, unchecked, worstOf } from './check-result.ts';
import {
  type Entry,
  FileLister,
  type FileSet,
  type Listing,
  type Listings,
  matcherOf,
  programsOf,
  statIfAny,
} from './file-listing.ts';
import { appearsLater, isBelow } from './host-files.ts';

/*
 * A standby compares its files with those of the active node. The digests travel only between the two daemons, because
 * the digest of a short secret could be guessed.
 */

export interface FilesRequest {
  /** The paths that the standby gets only with the start of a resource. */
  readonly skipped: readonly string[];
  readonly digests: readonly (readonly [id: string, digest: string])[];
}

export interface FilesResponse {
  /** The listings of the resources whose digests differ, or null for one that the node does not know yet. */
  readonly listings: readonly (readonly [id: string, listings: Listings | null])[];
  /** The programs that each resource runs on the node. */
  readonly programs: readonly (readonly [id: string, paths: readonly string[]])[];
}

/** The standby's side of a comparison. */
export interface Comparison {
  /** The active node. */
  readonly node: string;
  readonly skipped: readonly string[];
  /** Whether something that starts with a resource may write its files. */
  readonly isPrepared: (id: string) => Promise<boolean>;
}

interface Difference {
  readonly reason: string;
  /** Whether the standby has less than the active node: no file, an older one, or less access. */
  readonly isLack: boolean;
}

const READ_AND_EXECUTE = 0o555;
const GROUP = 0o070;
const READ_BY_ALL = 0o004;

const { lenient, list, scalar, text } = codec;
const pairs = <T>() => list(scalar<readonly [string, T]>('must be a pair', Array.isArray), Infinity);

export const FILES_SERVICE: PeerService<FilesRequest, FilesResponse> = {
  protocol: '/holdfast/files/2',
  request: lenient({ skipped: list(text), digests: pairs<string>() }),
  response: lenient({ listings: pairs<Listings | null>(), programs: pairs<readonly string[]>() }),
  timeoutMs: () => 20_000,
  // The checks run one at a time, so a lost node would hold up the others.
  needsLink: true,
};

/** Compares the files that must be equal. */
export class SameFiles {
  readonly #lister = new FileLister();

  /** Forgets the resources that are no longer configured. */
  keepOnly(ids: ReadonlySet<string>): void {
    this.#lister.keepOnly(ids);
  }

  /**
   * Compares the files of resources with those on their active node. Returns undefined if that does not respond.
   * @param ask sends a request to that node
   */
  async compare(
    sets: readonly FileSet[],
    comparison: Comparison,
    ask: (request: FilesRequest) => Promise<FilesResponse | undefined>,
  ): Promise<Map<string, CheckResult> | undefined> {
    const { node, skipped } = comparison;
    const listed: (readonly [FileSet, Listings])[] = [];
    for (const set of sets) listed.push([set, await this.#lister.list(set, skipped)]);
    const response = await ask({ skipped, digests: listed.map(([{ id }, own]) => [id, digestOf(own)]) });
    if (!response) return undefined;
    const different = new Map(response.listings);
    const programs = new Map(response.programs);
    const results = new Map<string, CheckResult>();
    for (const [set, own] of listed) {
      const theirs = different.has(set.id) ? different.get(set.id) : own;
      results.set(
        set.id,
        theirs
          ? ((await judge(set, own, theirs, comparison)) ??
              (await missingProgram(programs.get(set.id) ?? [], comparison)))
          : unchecked(`${node} has not read its definition yet`),
      );
    }
    return results;
  }

  /** Handles a standby's request. Only the paths in this node's own configuration are read. */
  async answer(
    { digests, skipped }: FilesRequest,
    setOf: (id: string) => FileSet | undefined,
  ): Promise<FilesResponse> {
    const listings: [string, Listings | null][] = [];
    const programs: [string, string[]][] = [];
    for (const [id, digest] of digests) {
      const set = setOf(id);
      const own = set ? await this.#lister.list(set, skipped) : null;
      if (!own || digestOf(own) !== digest) listings.push([id, own]);
      programs.push([id, await programsOf(set?.processes ?? [])]);
    }
    return { listings, programs };
  }
}

function digestOf(listings: Listings): string {
  const content = JSON.stringify(listings, (key, value) => (key === 'modifiedMs' ? undefined : value));
  return createHash('sha256').update(content).digest('base64');
}

/**
 * Only the operator's own demand makes a lack certain. A unit's file may differ on purpose, and so may a configuration,
 * which then merely is no evidence.
 */
async function judge(
  set: FileSet,
  own: Listings,
  theirs: Listings,
  comparison: Comparison,
): Promise<CheckResult> {
  const { node, skipped, isPrepared } = comparison;
  const compare = async (
    part: keyof Listings,
    as: (difference: Difference) => Promise<CheckResult> | CheckResult,
  ) => {
    const [mine, other] = [own[part], theirs[part]];
    if (typeof mine === 'string') return unchecked(mine);
    if (typeof other === 'string') return unchecked(`on ${node}, ${other}`);
    const difference = await differenceOf(mine, other, comparison, part);
    return difference && as(difference);
  };
  return worstOf([
    await compare('declared', async ({ reason, isLack }) =>
      (await isPrepared(set.id))
        ? unchecked(`${reason}, but a start may change that`)
        : { state: isLack ? 'unready' : 'ahead', reason },
    ),
    await compare('unit', ({ reason }) => ({ state: 'ahead', reason })),
    unmatched(set.sameFiles, own.declared, skipped),
    await compare('configuration', ({ reason }) =>
      unchecked(`no test covers its configuration, and ${reason}`),
    ),
    await compare('named', ({ reason, isLack }) =>
      isLack ? unchecked(`${reason}, and it may need that`) : undefined,
    ),
  ]);
}

/** Returns the first lack, or else the first other difference. */
async function differenceOf(
  own: readonly Entry[],
  theirs: readonly Entry[],
  { node, skipped }: Comparison,
  part: keyof Listings,
): Promise<Difference | undefined> {
  // Elsewhere an entry without content is a directory, which counts only through its files.
  const needsAll = part === 'named';
  const rest = new Map(own.map((each) => [each.path, each]));
  let first: Difference | undefined;
  for (const other of theirs) {
    const { path, digest } = other;
    const mine = rest.get(path);
    rest.delete(path);
    if (mine === undefined && (needsAll || digest !== undefined) && !(await appearsLater(path, skipped))) {
      // Each node lists the files of its own units, and a wrapper may have fewer instances here.
      const isUnused = part === 'configuration' && (await statIfAny(path).catch(() => undefined));
      const reason = isUnused
        ? `it does not use ${path}, which ${node} does`
        : `it lacks ${path}, which ${node} has`;
      return { reason, isLack: true };
    }
    const differences = mine
      ? [contentDifference(mine, other, node), accessDifference(mine, other, node)]
      : [];
    const lack = differences.find((each) => each?.isLack);
    if (lack) return lack;
    first ??= differences.find(Boolean);
  }
  const extra = rest.values().find(({ digest }) => digest !== undefined);
  return first ?? (extra && { reason: `it has ${extra.path}, which ${node} lacks`, isLack: false });
}

/** A standby with a newer file may be ahead in a deployment. */
function contentDifference(
  { path, digest, modifiedMs }: Entry,
  other: Entry,
  node: string,
): Difference | undefined {
  if (digest === other.digest) return undefined;
  return modifiedMs > other.modifiedMs
    ? { reason: `${path} is newer than on ${node}`, isLack: false }
    : { reason: `${path} differs from the file on ${node}`, isLack: true };
}

function accessDifference(mine: Entry, other: Entry, node: string): Difference | undefined {
  if (mine.owner === other.owner && mine.mode === other.mode) return undefined;
  // The cluster creates the directories of drop-ins on all nodes.
  if (mine.digest === undefined && isBelow(mine.path, ['/etc/systemd/system'])) return undefined;
  const shown = ({ owner, mode }: Entry) => `owner ${owner} and mode ${mode.toString(8)}`;
  const isWithheld = (other.mode & ~mine.mode & READ_AND_EXECUTE) !== 0;
  const userOf = ({ owner }: Entry) => owner.split(':')[0];
  // Another group changes nothing if the mode grants the group nothing.
  const hasOtherReaders =
    userOf(mine) !== userOf(other) ||
    (mine.owner !== other.owner && (other.mode & GROUP & READ_AND_EXECUTE) !== 0);
  return {
    reason: `${mine.path} has ${shown(mine)}, but ${shown(other)} on ${node}`,
    isLack: isWithheld || (hasOtherReaders && (mine.mode & READ_BY_ALL) === 0),
  };
}

/** A newer version may have its programs elsewhere, so a missing one is no certain finding. */
async function missingProgram(paths: readonly string[], { node, skipped }: Comparison): Promise<CheckResult> {
  for (const path of paths)
    if (!(await appearsLater(path, skipped)) && !(await statIfAny(path).catch(() => undefined)))
      return unchecked(`it lacks the program ${path}, which it runs on ${node}`);
  return undefined;
}

/** A mistyped path is equal everywhere. */
function unmatched(sameFiles: readonly string[], listing: Listing, skipped: readonly string[]): CheckResult {
  const isListed = (pattern: string) => {
    const covered = matcherOf(pattern);
    return typeof listing === 'string' || listing.some(({ path, digest }) => digest && covered.test(path));
  };
  const patterns = sameFiles.flatMap((each) => (each.startsWith('/') ? each.replace(/\/+$/, '') : []));
  const pattern = patterns.find((each) => !isListed(each) && !isBelow(each, skipped));
  return pattern === undefined ? undefined : unchecked(`same-files names ${pattern}, where there is no file`);
}
