import { uptime } from 'node:os';
import { join } from 'node:path';
import { judgeLacks, type Lack } from '../../shared/database/lacks.ts';
import { obstaclesTo, withinLimit } from '../../shared/database/rehearsal.ts';
import { replacedProgram } from '../../shared/database/replaced-program.ts';
import { readIfPresent, writeRunFile } from '../../shared/processes/run-files.ts';
import { postmasterPid } from '../../shared/processes/server-processes.ts';
import { type CatalogNeeds, catalogLacks, examineCatalog } from './catalog-needs.ts';
import { unansweredAddresses } from './client-addresses.ts';
import type { ClusterView } from './cluster-view.ts';
import type { Context } from './parameters.ts';
import type { ServerStatus } from './server-status.ts';
import { refusedShared } from './shared-configuration.ts';

/** The pause between two examinations: `busy` after a write or a finding, and at least `factor` times their duration. */
const PAUSE = { busySeconds: 10, idleSeconds: 60, factor: 20 };

/** The last examination of whether this server can serve the database. */
interface Examined {
  /** The process, its role, and whether its program had been replaced. */
  readonly server: {
    readonly pid: number | undefined;
    readonly isStandby: boolean;
    readonly isReplaced: boolean;
  };
  readonly position: string;
  readonly atSeconds: number;
  readonly seconds: number;
  readonly catalog: CatalogNeeds;
  readonly addresses: readonly Lack[];
  /** Set if the examination did not end, with the number of times in a row. The findings are then earlier ones. */
  readonly failure?: { readonly message: string; readonly times: number };
}

/** One failed examination may only have met a stall. */
const TOLERATED_FAILURES = 1;
const NO_FINDINGS = { catalog: { round: 0, visits: {}, unloadable: {} }, addresses: [] };

/** Builds the part of a report that says whether this server can serve the database, without asking the server. */
export function fitnessOf(
  context: Context,
  view: ClusterView,
  status: ServerStatus,
): ReturnType<typeof judgeLacks> {
  const last = readExamined(context);
  const isOwn = last?.server.pid === postmasterPid(context.parameters.pgdata) && last !== undefined;
  const failure = isOwn ? last.failure : undefined;
  const isComplete = isOwn && !failure;
  const found = [
    ...refusedShared(context).map((reason) => ({ key: reason.split(':')[0] ?? '', reason })),
    ...(isComplete ? [...catalogLacks(last.catalog), ...last.addresses] : []),
  ];
  const judged = judgeLacks(context, { isPrimary: !status.recovery, found, isComplete }, view.reports);
  if (!status.recovery || !failure || failure.times <= TOLERATED_FAILURES) return judged;
  const unverified = obstaclesTo('promotion', `its requirements cannot be verified: ${failure.message}`);
  return { ...judged, obstacles: [...judged.obstacles, ...unverified] };
}

/**
 * Examines the server if that is due. A monitor does this last. Returns whether the report has all that there is to
 * find, so that an idle server may be left alone.
 */
export async function examineFitnessIfDue(
  context: Context,
  view: ClusterView,
  status: ServerStatus,
): Promise<boolean> {
  // A promotion is waiting for the monitors.
  if (status.recovery && !view.primary) return false;
  const last = readExamined(context);
  const pid = postmasterPid(context.parameters.pgdata);
  const server = { pid, isStandby: status.recovery, isReplaced: replacedProgram(pid) !== undefined };
  const position = status.recovery ? status.replayed : status.at;
  const suspected = [view.own, ...view.reports].flatMap((each) => each?.lacks ?? []);
  const atSeconds = uptime();
  if (last && JSON.stringify(last.server) === JSON.stringify(server) && last.atSeconds <= atSeconds) {
    const isCurrent = last.position === position && !last.failure;
    const least = isCurrent && suspected.length === 0 ? PAUSE.idleSeconds : PAUSE.busySeconds;
    const pauseSeconds = Math.min(PAUSE.idleSeconds, Math.max(least, PAUSE.factor * last.seconds));
    if (atSeconds < last.atSeconds + pauseSeconds) return isCurrent;
  }
  const found = await withinLimit(() =>
    Promise.all([
      examineCatalog(context, last?.catalog, { isStandby: status.recovery, suspected }),
      unansweredAddresses(context, view, status),
    ]),
  ).then(
    ([catalog, addresses]) => ({ catalog, addresses }),
    ({ message }: Error) => {
      const { catalog, addresses } = last ?? NO_FINDINGS;
      const before = last?.server.pid === pid ? last?.failure?.times : 0;
      return { catalog, addresses, failure: { message, times: (before ?? 0) + 1 } };
    },
  );
  const now: Examined = { server, position, atSeconds, seconds: uptime() - atSeconds, ...found };
  writeRunFile(examinedFile(context), JSON.stringify(now));
  const findings = (each?: Examined) =>
    each && [each.server, catalogLacks(each.catalog), each.addresses, each.failure];
  return JSON.stringify(findings(now)) === JSON.stringify(findings(last));
}

function readExamined(context: Context): Examined | undefined {
  const text = readIfPresent(examinedFile(context));
  return text ? (JSON.parse(text) as Examined) : undefined;
}

function examinedFile({ runFolder, instance }: Context): string {
  return join(runFolder, `postgres-${instance}.rehearsal-fitness`);
}
