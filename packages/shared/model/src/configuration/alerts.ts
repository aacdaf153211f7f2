import type { RawElement } from './configuration.ts';

/** The paths of the built-in alerts whose receivers have no format for single events. */
const INCIDENT_PATHS: ReadonlySet<string> = new Set(['slack', 'alertmanager', 'pagerduty']);

/** Returns whether the alert posts to its recipients, whose URLs are then secret. */
export function isHttpAlert(path: string): boolean {
  return path === 'webhook' || INCIDENT_PATHS.has(path);
}

/**
 * Returns whether a recipient receives incidents instead of events.
 * @param send the meta attribute `send` of the recipient, or else of its alert
 */
export function sendsIncidents(path: string, send: string | undefined): boolean {
  return INCIDENT_PATHS.has(path) || (send === 'incidents' && (path === 'webhook' || path === 'mail'));
}

/** The meta attributes and instance attributes that apply to one recipient of an alert. */
export interface AlertSettings {
  readonly meta: Readonly<Record<string, string>>;
  readonly attributes: Readonly<Record<string, string>>;
}

/** Returns the settings of an alert, overridden by those of the recipient. */
export function alertSettings(alert: RawElement, recipient?: RawElement): AlertSettings {
  const merged = (kind: string) => ({ ...pairsOf(alert, kind), ...pairsOf(recipient, kind) });
  return { meta: merged('meta_attributes'), attributes: merged('instance_attributes') };
}

/** Merges the nvpairs of all sets of the given kind. Sets with a rule are ignored; the first value wins. */
function pairsOf(element: RawElement | undefined, kind: string): Record<string, string> {
  const blocks = element?.children.filter(({ name }) => name === kind) ?? [];
  const plain = blocks.filter(({ children }) => !children.some(({ name }) => name === 'rule'));
  const pairs = plain.flatMap(({ children }) => children.filter(({ name }) => name === 'nvpair'));
  return Object.fromEntries(
    pairs.reverse().map(({ attributes: { name = '', value = '' } }) => [name, value] as const),
  );
}
