import { AgentError, type AgentState, ReplicationBoard } from '@holdfast/agent-sdk';
import type { CopyReport } from '@holdfast/replication';
import type { Db } from 'mongodb';
import { diskFullReason } from '../../shared/database/disk-space.ts';
import { pendingProgram } from '../../shared/database/replaced-program.ts';
import { isSilence, NoResponseError, withCluster, withServer } from './connection.ts';
import { markSynchronized, missingFilesReason } from './data-directory.ts';
import { initiateIfSafe } from './initiate.ts';
import { InitiationRecord } from './initiation-record.ts';
import { type MemberReport, nonMemberReport, readMember, UNINITIATED } from './member-report.ts';
import type { Context } from './parameters.ts';
import { isCutOffWithoutTls, secureMember } from './secure-replication.ts';
import { deferralOf, endStart, isRecovering, serverPid, startFailure, startServer } from './server.ts';

/**
 * Checks the server and publishes its report. Only a server that is gone, hung or without TLS has failed. A restart
 * would not repair a member that lags, lacks a majority or rejects the agent, so those are warnings.
 */
export async function monitor(context: Context): Promise<AgentState> {
  const board = new ReplicationBoard(context);
  const isDeferred = () => deferralOf(context) !== undefined && serverPid(context) === undefined;
  if (isDeferred() && context.operation === 'monitor' && !context.isProbe) await startServer(context);
  if (isDeferred()) {
    const report = nonMemberReport(
      context,
      'not started',
      `the server was not started: ${deferralOf(context)}`,
    );
    await withCluster(context, () => board.report(report));
    return 'running';
  }
  if (serverPid(context) === undefined) {
    if (context.operation !== 'start') await withCluster(context, () => board.withdraw());
    // The start has returned during the recovery, so only a monitor can report why that has failed.
    if (isRecovering(context) && context.operation === 'monitor' && !context.isProbe)
      throw await startFailure(context);
    return 'stopped';
  }
  if (context.operation === 'stop') return 'running';
  const reports = (await withCluster(context, () => board.reports())) ?? [];
  let report: MemberReport;
  try {
    report = await withServer(context, responseTimeoutMs(context), (admin) =>
      readMember(context, admin, reports),
    );
  } catch (error) {
    const { message } = error as Error;
    const isStarting = isRecovering(context) && isSilence(error);
    if (!isStarting) endStart(context);
    report = isStarting
      ? nonMemberReport(context, 'starting', 'the server is still starting, as after a crash')
      : nonMemberReport(context, 'unknown', `the agent cannot query mongod: ${message}`);
    await withCluster(context, () => board.report(report));
    if (error instanceof NoResponseError && !isStarting)
      throw new AgentError(`mongod is running, but ${message}`);
    return 'running';
  }
  endStart(context);
  // A probe also runs in maintenance mode, and must change nothing.
  if (!context.isProbe) {
    const member = report;
    const secure = (admin: Db) => secureMember(context, admin, member, reports);
    report = {
      ...member,
      ...(await withCluster(context, () => withServer(context, context.remainingMs / 4, secure))),
    };
    const secured = report;
    if (await withCluster(context, () => isCutOffWithoutTls(context, secured)))
      throw new AgentError('mongod was started without TLS, so the other members cannot connect to it');
  }
  const pendingRestart = [...(report.pendingRestart ?? []), ...pendingProgram(serverPid(context))];
  if (pendingRestart.length > 0) report = { ...report, pendingRestart };
  const missing = missingFilesReason(context);
  // A member goes on in its preallocated journal, and fails only when an election makes it write elsewhere.
  const full = diskFullReason(context.parameters.dbpath);
  if (missing !== undefined) report = { ...report, incomplete: true, trouble: missing };
  else if (full !== undefined) report = { ...report, trouble: full };
  else if (report.replicaSet?.state === UNINITIATED)
    report = { ...report, trouble: await initiationOutcome(context, report, reports) };
  await withCluster(context, () => board.report(report));
  if (report.replicaSet?.state === UNINITIATED || context.isProbe) return 'running';
  if (['primary', 'secondary', 'arbiter'].includes(report.replicaSet?.state ?? '')) markSynchronized(context);
  await withCluster(context, () => new InitiationRecord(context).markInitiated());
  return 'running';
}

/** Returns the time after which the server counts as hung: half the monitor's timeout, leaving time to report. */
function responseTimeoutMs(context: Context): number {
  return Math.min(context.timeoutMs / 2, context.remainingMs);
}

async function initiationOutcome(
  context: Context,
  own: MemberReport,
  reports: readonly CopyReport[],
): Promise<string> {
  const node = context.nodeName ?? '';
  const current = [{ ...own, node }, ...reports.filter((each) => each.node !== node)];
  try {
    return await initiateIfSafe(context, current);
  } catch (error) {
    return `the replica set could not be initiated: ${(error as Error).message}`;
  }
}
