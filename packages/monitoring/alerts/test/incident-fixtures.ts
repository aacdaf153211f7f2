import type { Incident } from '@holdfast/protocol';
import type { AlertMessage } from '../src/program/message.ts';

export const OPEN: Incident = {
  id: 'i4k7m2p',
  code: 'RESOURCE_DOWN',
  severity: 'critical',
  summary: 'app is not running',
  cause: 'start failed on n1',
  help: 'holdfast resource why app',
  nodes: ['n1'],
  resources: ['app'],
  sinceMs: 1_700_000_000_000,
};

/** The same incident after it has spread to another node and ended. */
export const RESOLVED: Incident = { ...OPEN, nodes: ['n1', 'n2'], resolvedMs: OPEN.sinceMs + 200_000 };

/** Builds the message that the daemon passes to the alert program. */
export function incidentMessage(
  incident: Incident,
  more: Pick<AlertMessage, 'by' | 'recipient'> & Partial<AlertMessage>,
): AlertMessage {
  const { member = 'n1' } = more;
  const id = `${incident.id}-${incident.resolvedMs === undefined ? 'opened' : 'resolved'}`;
  const event = { id, kind: 'incident', atMs: 0, node: member, text: incident.summary, fields: {}, incident };
  return { attributes: {}, cluster: 'shop', clusterUuid: 'u-1', member, events: [event], ...more };
}
