import { readFileSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { AgentState } from '@holdfast/agent-sdk';
import { readProcessStat } from '@holdfast/linux';
import { unfitReasons } from '@holdfast/replication';
import { missingFilesReason } from '../../shared/database/missing-files.ts';
import type { RehearsalFacts } from '../../shared/database/rehearsal.ts';
import { replacedProgram } from '../../shared/database/replaced-program.ts';
import { configurationFile } from '../../shared/database/server-paths.ts';
import { titleOf } from '../../shared/database/stuck-archiver.ts';
import { postmasterPid } from '../../shared/processes/server-processes.ts';
import type { ClusterView } from './cluster-view.ts';
import { hasSpaceToTakeOver } from './data-files.ts';
import type { Context } from './parameters.ts';
import type { ServerStatus } from './server-status.ts';
import { wantsCheckpoint } from './switchover-facts.ts';

/*
 * A query and the requests to the cluster are nearly all of a monitor's cost. While a healthy database is idle, most
 * monitors only compare the titles of the server's processes, which show every stream, its position and each waiting
 * commit. What is remembered here is a cache: a new process, as under Pacemaker, does the full check.
 */

/** The longest time between two full checks. */
const FULL_CHECK_MS = 30_000;
/** Number of full checks in a row that must have found the same. */
const STEADY_CHECKS = 3;

interface FullCheck {
  readonly appearance: string | undefined;
  readonly findings: string;
  readonly repeats: number;
  readonly state: AgentState;
  readonly atMs: number;
}

const lastChecks = new Map<string, FullCheck>();

/** One recurring monitor's comparison of the server with its last full check. */
export class IdleServer {
  readonly #key: string;
  readonly #appearance: string | undefined;
  readonly #last: FullCheck | undefined;
  readonly #atMs = performance.now();

  constructor(context: Context) {
    this.#key = `${context.runFolder} ${context.instance}`;
    this.#appearance = appearanceOf(context);
    this.#last = lastChecks.get(this.#key);
    // A full check that does not reach `remember` must not be followed by a short one.
    if (this.state === undefined) lastChecks.delete(this.#key);
  }

  /** The state that the last full check has found, or undefined if another is needed. */
  get state(): AgentState | undefined {
    const last = this.#last;
    if (!last || this.#appearance === undefined || last.appearance !== this.#appearance) return undefined;
    return last.repeats >= STEADY_CHECKS && this.#atMs - last.atMs < FULL_CHECK_MS ? last.state : undefined;
  }

  /** Notes the result of a full check that has completed. */
  remember(
    view: ClusterView,
    facts: ServerStatus,
    { obstacles, refusedBy, accessRules, seenAs, localData }: RehearsalFacts,
  ): void {
    if (!isCalm(view, facts) || refusedBy) return;
    const reports = [view.own, ...view.reports].map((each) => [
      each?.node,
      each?.role,
      each?.sync,
      each?.neverPromoted,
      each?.archivedTo?.toString(),
      each?.archiveGapAtMs,
    ]);
    const findings = JSON.stringify([
      view.record?.revision,
      reports,
      facts.at,
      facts.names,
      obstacles,
      accessRules,
      seenAs,
      localData,
    ]);
    lastChecks.set(this.#key, {
      appearance: this.#appearance,
      findings,
      repeats: this.#last?.findings === findings ? this.#last.repeats + 1 : 1,
      state: facts.recovery ? 'running' : 'promoted',
      atMs: this.#atMs,
    });
  }
}

function isCalm({ own, reports }: ClusterView, facts: ServerStatus): boolean {
  const isHealthy = [own, ...reports].every(
    (each) =>
      each &&
      each.trouble === undefined &&
      unfitReasons(each).length === 0 &&
      (each.role === 'primary' || each.upstream !== undefined),
  );
  // Without a stream, no title shows that WAL is written.
  const streams = facts.recovery
    ? facts.receiving
    : facts.standbys?.some(({ state }) => state === 'streaming');
  return (
    isHealthy && streams === true && facts.hasTitles && facts.sessions.open === 0 && !wantsCheckpoint(facts)
  );
}

/** Describes the server without asking it. Returns undefined unless its postmaster is waiting for connections. */
function appearanceOf(context: Context): string | undefined {
  const { pgdata } = context.parameters;
  try {
    const pid = postmasterPid(pgdata);
    if (pid === undefined || readProcessStat(pid)?.state !== 'S') return undefined;
    const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'latin1').match(/\d+/g) ?? [];
    const titles = children
      .map((child) => `${child} ${titleOf(Number(child))}`)
      .filter((each) => !/ idle[\0 ]*$/.test(each));
    const storage = [missingFilesReason(pgdata), hasSpaceToTakeOver(context)];
    const main = configurationFile(context) ?? join(pgdata, 'postgresql.conf');
    const edits = [main, join(dirname(main), 'pg_hba.conf'), join(pgdata, 'postgresql.auto.conf')].map(
      (file) => statSync(file, { throwIfNoEntry: false })?.mtimeMs,
    );
    return JSON.stringify([
      pid,
      replacedProgram(pid),
      titles,
      storage,
      edits,
      context.parameters,
      context.intervalMs,
    ]);
  } catch {
    return undefined;
  }
}
