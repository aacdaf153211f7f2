import { randomBytes } from 'node:crypto';
import type { RawElement } from '@holdfast/model';
import type { Logger } from '@holdfast/ports';
import type { DaemonView } from '@holdfast/protocol';
import { type AlertEvent, incidentAlert, nodeAlert } from './alert-event.ts';
import type { AlertSender } from './alert-sender.ts';
import { type AlertTarget, alertTargets } from './alert-targets.ts';

/** Tells the recipients of deleted alerts that they will hear nothing more. No queue is left for a retry. */
export function announceDeletion(
  before: readonly AlertTarget[],
  alerts: readonly RawElement[],
  {
    seen,
    sender,
    logger,
  }: { readonly seen: DaemonView; readonly sender: AlertSender; readonly logger: Logger },
): void {
  const remaining = alertTargets(alerts);
  for (const target of before) {
    const { alert, path, recipient } = target;
    const isRenamed = remaining.some((each) => each.path === path && each.recipient === recipient);
    if (isRenamed || alerts.some(({ attributes }) => attributes.id === alert)) continue;
    void sender
      .deliver(target, [lastEvent(target, seen.self)])
      .catch(String)
      .then((problem) => {
        if (problem === undefined) return;
        const message = `alert ${alert} could not report its deletion: ${problem}`;
        logger.log({ level: 'error', event: 'alert-given-up', message, fields: { alert } });
      });
  }
}

function lastEvent({ alert, getsIncidents }: AlertTarget, node: string): AlertEvent {
  const id = `i${randomBytes(5).toString('hex')}`;
  const text = `Alert ${alert} is being deleted: this is its last notification`;
  const sinceMs = Date.now();
  if (!getsIncidents) return { id, ...nodeAlert(node, 'alert-deleted', sinceMs), text };
  const about = { nodes: [], resources: [], cause: null, help: 'holdfast history' };
  return incidentAlert(
    { id, code: 'ALERT_UNDELIVERED', severity: 'warning', summary: text, sinceMs, ...about },
    'opened',
    node,
  );
}
