import type { Incident } from '@holdfast/protocol';
import { clusterKeyOf, fieldsOf, shortened, titleOf } from './incident-text.ts';
import type { AlertMessage } from './message.ts';
import { type HttpTarget, postJson } from './post-json.ts';

const MAX_SUMMARY_CHARS = 1024;

/** Sends an event to PagerDuty's Events API v2. The token is the routing key, and goes in the body. */
export async function postToPagerDuty(
  { token = '', ...target }: HttpTarget,
  message: AlertMessage,
  incident: Incident,
): Promise<void> {
  const key = token.trim();
  if (key === '') throw new Error('the attribute "token" must be set to the integration key');
  const body = {
    routing_key: key,
    dedup_key: `holdfast-${clusterKeyOf(message)}-${incident.id}`,
    ...(message.events[0]?.phase === 'acknowledged'
      ? { event_action: 'acknowledge' }
      : incident.resolvedMs === undefined
        ? { event_action: 'trigger', client: 'Holdfast', payload: payloadOf(message, incident) }
        : { event_action: 'resolve' }),
  };
  await postJson({ ...target, secrets: [key] }, body);
}

function payloadOf({ cluster, member }: AlertMessage, incident: Incident) {
  return {
    summary: shortened(titleOf(cluster, incident), MAX_SUMMARY_CHARS),
    source: cluster,
    severity: incident.severity,
    timestamp: new Date(incident.sinceMs).toISOString(),
    class: incident.code,
    custom_details: { ...fieldsOf(incident), member },
  };
}
