import { answerInForm } from './answer-form.ts';
import { attrdUpdater } from './attributes/attrd-updater.ts';
import { crmAttribute } from './attributes/crm-attribute.ts';
import { crmFailcount } from './attributes/crm-failcount.ts';
import { crmMaster } from './attributes/crm-master.ts';
import { crmStandby } from './attributes/crm-standby.ts';
import { cibadmin } from './cib/cibadmin.ts';
import { crmDiff } from './cib/crm-diff.ts';
import { crmShadow } from './cib/crm-shadow.ts';
import { crmVerify, isLiveCheck } from './cib/crm-verify.ts';
import type { Cluster } from './cluster.ts';
import {
  type CommandAnswer,
  type CommandCall,
  CommandFailure,
  EXIT,
  PACEMAKER_VERSION,
  say,
} from './command-call.ts';
import { corosyncCfgtool } from './corosync/corosync-cfgtool.ts';
import { corosyncQuorumtool } from './corosync/corosync-quorumtool.ts';
import { crmMon } from './crm-mon/crm-mon.ts';
import { crmResource } from './crm-resource/crm-resource.ts';
import { stonithAdmin } from './fencing/stonith-admin.ts';
import { crmError } from './programs/crm-error.ts';
import { crmNode } from './programs/crm-node.ts';
import { crmRule } from './programs/crm-rule.ts';
import { crmTicket } from './programs/crm-ticket.ts';
import { crmadmin } from './programs/crmadmin.ts';
import { iso8601 } from './programs/iso8601.ts';

type Program = (call: CommandCall, cluster: Cluster) => Promise<CommandAnswer>;

const VERSION = `Pacemaker ${PACEMAKER_VERSION}\n`;

const WITH_CLUSTER: Readonly<Record<string, Program>> = {
  attrd_updater: attrdUpdater,
  crm_attribute: crmAttribute,
  crm_master: crmMaster,
  cibadmin,
  'corosync-cfgtool': corosyncCfgtool,
  'corosync-quorumtool': corosyncQuorumtool,
  crm_failcount: crmFailcount,
  crm_mon: crmMon,
  crm_node: crmNode,
  crm_resource: crmResource,
  crm_rule: crmRule,
  crm_shadow: crmShadow,
  crm_standby: crmStandby,
  crm_ticket: crmTicket,
  crmadmin,
  stonith_admin: stonithAdmin,
};

/** Those that need no cluster for most of what they do. */
const ALONE: Readonly<Record<string, (call: CommandCall, cluster?: Cluster) => Promise<CommandAnswer>>> = {
  crm_diff: crmDiff,
  crm_error: crmError,
  crm_verify: crmVerify,
  iso8601,
  // Agents look for it to find out whether a cluster knows their node's name.
  pacemakerd: async () => say(VERSION),
};

const PROGRAMS_ALONE = new Map(Object.entries(ALONE));
const PROGRAMS_WITH_CLUSTER = new Map(Object.entries(WITH_CLUSTER));

/** Names of those that answer also where no daemon runs. */
export const STANDALONE: readonly string[] = [...PROGRAMS_ALONE.keys()];
/** Names of all commands. */
export const PROGRAMS: readonly string[] = [...PROGRAMS_WITH_CLUSTER.keys(), ...STANDALONE];

/** True for a call that asks no cluster. */
export function isStandalone(program: string, args: readonly string[]): boolean {
  return STANDALONE.includes(program) && !(program === 'crm_verify' && isLiveCheck(args));
}

/**
 * Carries out one call. Whatever goes wrong is an answer, never an exception.
 * @param cluster undefined only for those that ask none
 */
export async function runProgram(call: CommandCall, cluster: Cluster | undefined): Promise<CommandAnswer> {
  if (call.args.some((word) => word === '-$' || word === '--version')) return say(VERSION);
  return answerInForm(call, (plain) => answer(plain, cluster));
}

async function answer(call: CommandCall, cluster: Cluster | undefined): Promise<CommandAnswer> {
  const alone = PROGRAMS_ALONE.get(call.program);
  if (alone) return alone(call, cluster);
  const program = PROGRAMS_WITH_CLUSTER.get(call.program);
  if (!program) throw new CommandFailure(EXIT.error, 'there is no such command here');
  if (!cluster) throw new CommandFailure(EXIT.disconnected, 'Could not connect to the cluster');
  return program(call, cluster);
}
