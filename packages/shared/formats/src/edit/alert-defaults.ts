import type { Configuration, RawElement } from '@holdfast/model';
import { element } from '../crm-syntax/raw-element.ts';
import { completeIds, idsIn } from './complete-ids.ts';

/** The built-in alerts that can send either incidents or single events. */
const PATHS = ['webhook', 'mail'];
const META = 'meta_attributes';

/**
 * Returns `after` with `meta send` on each built-in alert that has neither `send` nor `select`. A new alert gets
 * `incidents`. One that exists in `before` keeps what it had, so that writing it again does not change what it sends.
 * @param formerId returns the id that an alert had in `before`
 */
export function withAlertDefaults(
  before: Configuration,
  after: Configuration,
  formerId: (id: string) => string = (id) => id,
): Configuration {
  const existing = new Map(before.alerts.map((each) => [each.attributes.id, each]));
  let taken: Set<string> | undefined;
  const alerts = after.alerts.map((alert) => {
    if (!PATHS.includes(alert.attributes.path ?? '')) return alert;
    if (sendOf(alert) !== undefined || alert.children.some(({ name }) => name === 'select')) return alert;
    const old = existing.get(formerId(alert.attributes.id ?? ''));
    const send = old ? sendOf(old) : 'incidents';
    if (send === undefined) return alert;
    taken ??= idsIn(after);
    const ids = taken;
    return completeIds({ kind: 'alert', alert: withSend(alert, send) }, (id) => ids.has(id)).alert;
  });
  return taken ? { ...after, alerts } : after;
}

function sendOf({ children }: RawElement): string | undefined {
  const pairs = children.flatMap((each) => (each.name === META ? each.children : []));
  return pairs.find(({ attributes }) => attributes.name === 'send')?.attributes.value;
}

function withSend(alert: RawElement, value: string): RawElement {
  const pair = element('nvpair', { name: 'send', value });
  const { children } = alert;
  const meta = children.find(({ name }) => name === META);
  if (meta) {
    const extended = { ...meta, children: [...meta.children, pair] };
    return { ...alert, children: children.map((each) => (each === meta ? extended : each)) };
  }
  const recipient = children.findIndex(({ name }) => name === 'recipient');
  const at = recipient < 0 ? children.length : recipient;
  return { ...alert, children: children.toSpliced(at, 0, element(META, {}, [pair])) };
}
