import { rmSync, statSync } from 'node:fs';
import { type AgentError, ArgumentError, pathExists, SupervisedProcess } from '@holdfast/agent-sdk';
import { readIfPresent, writeRunFile } from '../processes/run-files.ts';
import type { AddressSet } from './address-set.ts';
import { runFile, updateMarker } from './set-record.ts';

/** A start within this time after a failed monitor is taken to be the recovery from that failure. */
const RECOVERY_MS = 60_000;

/** The content of the record of a loss that has banned the resource. */
const BANNED = 'banned';

/** The meta attribute that makes `validate-all` check the link too. */
export const NEEDS_LINK = 'needs_link';

/**
 * Waits until the addresses can be added, and then clears the failures of resource `$1` on node `$2`. The further arguments
 * are the agent's check, which exits with 2 until then. It starts Node.js, so it runs only once the interfaces have
 * changed and then stayed the same for a second. The cluster may be without a leader, so the cleanup is repeated
 * for a week, unless the resource or the cluster has been removed.
 */
const CLEAR_FAILURE = `
resource=$1 node=$2; shift 2
while sleep 1; do
  now=$(ip -brief address)
  if [ "$now" != "$before" ]; then before=$now checked=
  elif [ -z "$checked" ]; then
    "$@" && break
    if [ $? = 2 ]; then checked=yes; else sleep 10; fi
  fi
done
for pause in 1 2 4 8 15 $(yes 30 | head -n 20000); do
  crm_resource --cleanup --force --resource "$resource" --node "$node"
  case $? in 0 | 105 | 127) break ;; esac
  sleep $pause
done`;

/** Records that a monitor has found an address unusable. */
export function recordLoss(set: AddressSet): void {
  updateMarker(set, () => writeRunFile(runFile(set, 'lost'), ''));
}

/**
 * Returns the error of a monitor that has found a link down. Its exit code bans the resource from this node at once,
 * because a start here would fail as well. The stop that follows arranges for the end of that ban.
 */
export function linkLossError(set: AddressSet, problem: AgentError): AgentError {
  const isBanned = set.context.intervalMs > 0 && isRetried(set);
  updateMarker(set, () => writeRunFile(runFile(set, 'lost'), isBanned ? BANNED : ''));
  return isBanned ? new ArgumentError(problem.message) : problem;
}

/** Called by a stop. Lifts the ban of `linkLossError` when the link returns. */
export async function clearBanWhenLinkReturns(set: AddressSet): Promise<void> {
  if (readIfPresent(runFile(set, 'lost')) !== BANNED) return;
  recordLoss(set);
  await clearFailureWhenLinkReturns(set, 'restart');
}

function isRetried({ context }: AddressSet, onFail = context.meta('on_fail')): boolean {
  const isFinal = /^0+[a-z]*$/.test(context.meta('start_retry_interval') ?? '');
  return context.nodeName !== undefined && !isFinal && (onFail ?? 'restart') === 'restart';
}

/** Returns whether this start follows `recordLoss`, and clears the record. */
export function takeLoss(set: AddressSet): boolean {
  const marker = statSync(runFile(set, 'lost'), { throwIfNoEntry: false });
  if (marker === undefined) return false;
  updateMarker(set, () => rmSync(runFile(set, 'lost')));
  return Date.now() - marker.mtimeMs < RECOVERY_MS;
}

/**
 * A failed start bans the resource from this node. Lifts that ban when the link returns, unless the configuration asks
 * for a failure to stay.
 */
export async function clearFailureWhenLinkReturns(set: AddressSet, onFail?: string): Promise<void> {
  const { context } = set;
  const { instance, nodeName, environment } = context;
  if (nodeName === undefined || !isRetried(set, onFail)) return;
  const check = [process.execPath, process.argv[1] ?? '', 'validate-all'];
  const args = ['-c', CLEAR_FAILURE, 'sh', instance, nodeName, ...check];
  const env = {
    ...environment,
    OCF_RESKEY_CRM_meta_timeout: '20000',
    [`OCF_RESKEY_CRM_meta_${NEEDS_LINK}`]: 'true',
  };
  await new SupervisedProcess({ pidFile: runFile(set, 'link.pid') })
    .start({ command: '/bin/sh', args, env, logFile: '/dev/null' })
    .catch((error: Error) => context.log('warn', `cannot wait for the link: ${error.message}`));
}

/** Ends the wait of `clearFailureWhenLinkReturns`, which must not clear the failures that follow a new start. */
export async function stopWaitingForLink(set: AddressSet): Promise<void> {
  const pidFile = runFile(set, 'link.pid');
  if (pathExists(pidFile)) await new SupervisedProcess({ pidFile }).stop({ signal: 'SIGKILL', graceMs: 0 });
}
