import { rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { type AgentContext, pathExists, SupervisedProcess } from '@holdfast/agent-sdk';
import { writeRunFile } from '../tracker/run-files.ts';
import { updateMarker } from './host-address.ts';

/** A start within this time after a failed monitor is taken to be the recovery from that failure. */
const RECOVERY_MS = 60_000;

/**
 * Waits until the link of `$1` has been up at two checks in a row, and then clears the failures of resource `$2` on node
 * `$3`. The cluster may be without a leader at that moment, so the command is repeated for a while.
 */
const CLEAR_FAILURE = `
is_up() { case $(ip -o link show dev "$1" up) in '' | *NO-CARRIER*) return 1 ;; esac; }
until is_up "$1" && sleep 1 && is_up "$1"; do sleep 1; done
for pause in 1 2 4 8 15 30 60 120; do
  crm_resource --cleanup --force --resource "$2" --node "$3" && break
  sleep $pause
done`;

/** Records that a monitor has found the address unusable. */
export function recordLoss(context: AgentContext): void {
  updateMarker(context, () => writeRunFile(runFile(context, 'lost'), ''));
}

/** Returns whether this start follows `recordLoss`, and clears the record. */
export function takeLoss(context: AgentContext): boolean {
  const marker = statSync(runFile(context, 'lost'), { throwIfNoEntry: false });
  if (marker === undefined) return false;
  updateMarker(context, () => rmSync(runFile(context, 'lost')));
  return Date.now() - marker.mtimeMs < RECOVERY_MS;
}

/**
 * A failed start bans the resource from this node. Lifts that ban when the link returns, unless the configuration asks
 * for a failure to stay.
 */
export async function clearFailureWhenLinkReturns(context: AgentContext, nic: string): Promise<void> {
  const { instance, nodeName, environment: env } = context;
  const isRetried = !/^0+[a-z]*$/.test(context.meta('start_retry_interval') ?? '');
  if (nodeName === undefined || !isRetried || (context.meta('on_fail') ?? 'restart') !== 'restart') return;
  const args = ['-c', CLEAR_FAILURE, 'sh', nic, instance, nodeName];
  await new SupervisedProcess({ pidFile: runFile(context, 'link.pid') })
    .start({ command: '/bin/sh', args, env, logFile: '/dev/null' })
    .catch((error: Error) => context.log('warn', `cannot wait for the link of ${nic}: ${error.message}`));
}

/** Ends the wait of `clearFailureWhenLinkReturns`, which must not clear the failures that follow a new start. */
export async function stopWaitingForLink(context: AgentContext): Promise<void> {
  const pidFile = runFile(context, 'link.pid');
  if (pathExists(pidFile)) await new SupervisedProcess({ pidFile }).stop({ signal: 'SIGKILL', graceMs: 0 });
}

function runFile(context: AgentContext, suffix: string): string {
  return join(context.runFolder, `vip-${context.instance}.${suffix}`);
}
