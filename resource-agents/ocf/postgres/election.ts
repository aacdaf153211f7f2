import { type ReplicationBoard, replication } from '@holdfast/agent-sdk';
import { acceptedLoss } from './lag-limit.ts';
import type { Context } from './parameters.ts';
import { absentMembers } from './slot-names.ts';

/** The choice of a primary, with the replication record and reports that it is based on. */
export interface Election {
  readonly record: replication.ReplicationRecord | undefined;
  readonly reports: readonly replication.CopyReport[];
  readonly choice: replication.ChosenCopy;
}

/** Chooses the node to promote from the current replication record and reports. */
export async function chooseAmong(
  context: Context,
  board: ReplicationBoard,
  preferred: readonly string[] = [],
): Promise<Election> {
  const [record, reports] = await Promise.all([board.readRecord(), board.reports()]);
  // Also expect nodes known only from their slots. If the record was deleted, one may have been the primary.
  const expected = record ? [] : [...(await board.expectedNodes(reports)), ...absentMembers(reports)];
  const choose = (some: readonly replication.CopyReport[]) =>
    replication.chooseCopy({
      record,
      // A standby's position includes the WAL that it is still replaying, and another can fetch that WAL meanwhile.
      reports: some.map(({ applying: _applying, ...report }) => report),
      expected,
      acceptsLoss: acceptedLoss(context),
      preferred,
    });
  const first = choose(reports);
  // The position of a broken server can prove that another has everything. If it is ahead, it counts as lost.
  const isOutOfReach =
    first.kind === 'chosen' && reports.some((each) => each.node === first.node && isBroken(each));
  return {
    record,
    reports,
    choice: isOutOfReach ? choose(reports.filter((each) => !isBroken(each))) : first,
  };
}

/** Returns true for an instance that can send no WAL, and is not about to. */
export function isBroken({ role, recovering }: replication.CopyReport): boolean {
  return role === 'stopped' && !recovering;
}

/** Returns true if a standby has not yet reported its final position, which may change the choice. */
export function hasPendingReports({ record, reports }: Election): boolean {
  return reports.some(({ role, cutAt }) => role === 'replica' && cutAt !== (record?.revision ?? 0));
}

/** Explains why no node may be promoted. Returns undefined if one may. */
export function refusalText({ record, reports, choice }: Election): string | undefined {
  if (choice.kind === 'chosen') return undefined;
  const { why, nodes } = choice;
  const isEmpty = (name: string) =>
    !record && reports.some(({ node, role }) => node === name && role === 'empty');
  const names = nodes.filter((name) => !isEmpty(name)).join(', ');
  const waiting = names ? `; waiting for ${names}` : '';
  if (!record && why === 'too-few') {
    const slots = absentMembers(reports).length > 0 ? 'drop their holdfast_ replication slots, ' : '';
    return (
      `there is no replication record, and ${names} may have newer commits; start the resource there, or, to give ` +
      `up the data of those nodes, ${slots}lower clone-max and restart the resource`
    );
  }
  switch (why) {
    case 'primary-lives':
      return `cannot promote any standby: ${names} is still accepting writes`;
    case 'too-few':
      return `cannot promote any standby: the reachable standbys may be missing the latest commits${waiting}`;
    case 'lagging':
      return `cannot promote any standby: none is known to be within maximum_lag_on_failover${waiting}`;
    case 'diverged':
      return `cannot promote any standby: the timeline histories of ${names} have diverged`;
    case 'stalled':
      return `cannot promote any standby: WAL replay is paused on ${names}`;
    case 'no-data':
      return `cannot promote any standby: no reachable instance has data${waiting}`;
    default:
      return `cannot promote any standby: ${replication.refusalReason(choice)}`;
  }
}
