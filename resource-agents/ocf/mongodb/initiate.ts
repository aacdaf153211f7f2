import type { CopyReport } from '@holdfast/replication';
import { withServer } from './connection.ts';
import { INITIATED, InitiationRecord } from './initiation-record.ts';
import { UNINITIATED } from './member-report.ts';
import type { Context } from './parameters.ts';

/** MongoDB's limit on the voting members of a replica set. */
const MAX_VOTERS = 7;
/** Timeout in milliseconds of `replSetInitiate`, which waits up to 10 s for each round of heartbeats. */
const INITIATE_MS = 15_000;

/**
 * Initiates the replica set if that is safe, and returns why this node's server is not a member yet. It is safe when
 * all clone instances run, none has data, and this node holds the initiation record. Reports may be one monitor
 * interval old. That is harmless, because `replSetInitiate` fails unless all members respond and have no configuration.
 * @param reports the reports of all online nodes, including this node's current one
 */
export async function initiateIfSafe(context: Context, reports: readonly CopyReport[]): Promise<string> {
  const own = reports.find(({ node }) => node === context.nodeName);
  const member = reports.find(({ replicaSet }) => replicaSet?.self !== undefined);
  if (member) return whyNotJoined(own, member);
  const record = new InitiationRecord(context);
  const value = await record.read();
  if (value === INITIATED)
    return (
      'the server is waiting for a member that has the replica set data; to create a new set instead, run ' +
      `"holdfast configure delete ${record.name}"`
    );
  const obstacle = obstacleIn(reports, Number(context.meta('clone_max')));
  if (obstacle !== undefined) return `the replica set is not initiated: ${obstacle}`;
  // A probe also runs in maintenance mode, and must change nothing.
  if (context.isProbe) return 'the replica set is not initiated';
  const isInitiator = value === undefined ? await record.create(record.ownClaim) : value === record.ownClaim;
  if (!isInitiator)
    return `another node is initiating the replica set (see the cluster option ${record.name})`;
  const members = reports.map(({ address }, _id) => ({ _id, host: address }));
  const config = { _id: context.parameters.replica_set, members };
  await withServer(context, Math.min(INITIATE_MS, context.remainingMs / 2), (admin) =>
    admin.command({ replSetInitiate: config }),
  );
  context.log('info', `initiated the replica set with ${members.map(({ host }) => host).join(', ')}`);
  await record.markInitiated();
  return 'the replica set has just been initiated';
}

function whyNotJoined(own: CopyReport | undefined, member: CopyReport): string {
  if (member.replicaSet?.members.some(({ host, node }) => host === own?.address || node === own?.node))
    return 'the server is waiting for the replica set configuration from the other members';
  const cost = own?.role === 'empty' ? '' : ', which drops its data';
  return `the server is not a member of the replica set: run rs.add("${own?.address}") on the primary${cost}`;
}

function obstacleIn(reports: readonly CopyReport[], instances: number): string | undefined {
  const unknown = reports.find(({ replicaSet }) => replicaSet?.state !== UNINITIATED);
  if (unknown) return `the server on ${unknown.node} may belong to an existing replica set`;
  const standalone = reports.find(({ role }) => role !== 'empty');
  if (standalone)
    return `${standalone.node} has the data of a standalone server; run rs.initiate() on that node`;
  if (Math.max(instances, reports.length) > MAX_VOTERS)
    return `at most ${MAX_VOTERS} members can vote; set clone-max and restart the resource`;
  return reports.length >= instances
    ? undefined
    : `only ${reports.length} of ${instances} instances (clone-max) are running`;
}
