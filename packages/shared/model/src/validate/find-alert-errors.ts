import { type Entity, entityKey } from '../change/entity.ts';
import { type AlertSettings, alertSettings, sendsIncidents } from '../configuration/alerts.ts';
import type { RawElement } from '../configuration/configuration.ts';
import { parseBoolean } from '../values/boolean.ts';
import type { Finding } from './finding.ts';
import { BUILT_IN_ALERTS } from './known-names.ts';

const PAGERDUTY_URL = 'https://events.pagerduty.com/v2/enqueue';

/** Finds the settings of an alert that conflict with sending incidents. No message contains a recipient or a key. */
export function findAlertErrors(entity: Entity): Finding[] {
  if (entity.kind !== 'alert') return [];
  const { id = 'alert' } = entity.value.attributes;
  return [...new Set(problemsOf(entity.value))].map((problem) => ({
    level: 'error',
    entity: entityKey(entity),
    id,
    problem: `${id}: ${problem}`,
  }));
}

function* problemsOf(alert: RawElement): Generator<string> {
  const { path = '' } = alert.attributes;
  const own = alertSettings(alert);
  const recipients = alert.children
    .filter(({ name }) => name === 'recipient')
    .map((each) => alertSettings(alert, each));
  for (const { meta } of [own, ...recipients]) yield* sendProblems(path, meta.send);
  if (recipients.length === 0 && sendsIncidents(path, undefined))
    yield `${path} needs a recipient: add "to ${path === 'pagerduty' ? PAGERDUTY_URL : 'URL'}"`;
  const hasSelect = alert.children.some(({ name, children }) => name === 'select' && children.length > 0);
  for (const settings of recipients.length === 0 ? [own] : recipients)
    if (sendsIncidents(path, settings.meta.send)) yield* incidentProblems(path, settings, hasSelect);
}

function* sendProblems(path: string, send: string | undefined): Generator<string> {
  // An empty meta attribute counts as unset.
  if (!send) return;
  if (!BUILT_IN_ALERTS.has(path)) {
    if (send === 'incidents')
      yield 'a program receives only events: remove send=incidents, or use a built-in alert ' +
        `(${[...BUILT_IN_ALERTS].join(', ')})`;
  } else if (send !== 'incidents' && send !== 'events') yield 'send must be incidents or events';
  else if (send === 'events' && sendsIncidents(path, send))
    yield `${path} sends only incidents: remove send=events, or use the path webhook`;
}

function* incidentProblems(path: string, settings: AlertSettings, hasSelect: boolean): Generator<string> {
  const forEvents = sendsIncidents(path, 'events') ? 'use the path webhook' : 'set send=events';
  if (hasSelect) yield `select applies only to events: remove it, or ${forEvents} to receive events`;
  if (parseBoolean(settings.meta['every-member'] ?? 'false') === true)
    yield `every-member applies only to events: remove it, or ${forEvents} to receive events`;
  if (path === 'pagerduty' && !settings.attributes.token?.trim())
    yield 'pagerduty needs the integration key (routing key) of a service: add "attributes token=KEY"';
}
