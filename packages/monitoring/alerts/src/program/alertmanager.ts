import type { Incident } from '@holdfast/protocol';
import { fieldsOf } from './incident-text.ts';
import type { AlertMessage } from './message.ts';
import { type HttpTarget, postJson } from './post-json.ts';

const ENDPOINT = '/api/v2/alerts';
/** Alertmanager resolves an alert at its `endsAt`, which must not happen merely because the cluster is silent. */
const OPEN_FOR_MS = 30 * 24 * 3_600_000;

/**
 * Posts an incident as an alert of Alertmanager's API v2.
 *
 * If a "resolved" ends in Alertmanager's future, it counts as firing and is merged with the open alert, whose later end
 * wins. The alert is therefore posted again, with earlier times, if the `Date` of the response shows such a clock skew.
 */
export async function postToAlertmanager(
  target: HttpTarget,
  message: AlertMessage,
  incident: Incident,
): Promise<void> {
  const post = (notAfterMs: number) =>
    postJson({ ...target, endpoint: ENDPOINT }, [alertOf(message, incident, notAfterMs)]);
  const sentMs = performance.now();
  const { date = '' } = await post(Number.POSITIVE_INFINITY);
  const respondedMs = Date.parse(date);
  if (Number.isNaN(respondedMs)) return;
  const earliestArrivalMs = respondedMs - (performance.now() - sentMs);
  if (Math.max(incident.sinceMs, incident.resolvedMs ?? 0) > earliestArrivalMs) await post(respondedMs);
}

function alertOf({ cluster, member }: AlertMessage, incident: Incident, notAfterMs: number) {
  const { id, code, severity, sinceMs, resolvedMs } = incident;
  const endsMs =
    resolvedMs === undefined ? Date.now() + OPEN_FOR_MS : Math.min(Math.max(sinceMs, resolvedMs), notAfterMs);
  return {
    // The labels identify the alert, so they contain nothing that can change while the incident is open.
    labels: { alertname: alertNameOf(code), severity, cluster, incident: id },
    annotations: { ...fieldsOf(incident), member },
    startsAt: new Date(Math.min(sinceMs, notAfterMs)).toISOString(),
    endsAt: new Date(endsMs).toISOString(),
  };
}

/** Converts `NO_QUORUM` to `HoldfastNoQuorum`, in the style of the shipped Prometheus rules. */
function alertNameOf(code: string): string {
  const words = code.split('_').map((word) => word.charAt(0) + word.slice(1).toLowerCase());
  return `Holdfast${words.join('')}`;
}
