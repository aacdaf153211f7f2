import { readConfiguration } from '@holdfast/formats';
import { expect, test } from 'vitest';
import {
  checkEntity,
  isHttpAlert,
  sendsIncidents,
  validateConfiguration,
  withoutSecrets,
} from '../../src/index.ts';

const PATHS = ['webhook', 'mail', 'slack', 'alertmanager', 'pagerduty', '/bin/agent'];
const TO = 'to https://receiver.example.com/T0PSECRET';

function errors(statement: string): string[] {
  return validateConfiguration(readConfiguration(statement)).errors.map(({ problem }) => problem);
}

test('the path and send decide whether an alert sends incidents', () => {
  const sending = (send: string | undefined) => PATHS.filter((path) => sendsIncidents(path, send));
  expect(sending(undefined)).toEqual(['slack', 'alertmanager', 'pagerduty']);
  expect(sending('events')).toEqual(sending(undefined));
  expect(sending('incidents')).toEqual(['webhook', 'mail', 'slack', 'alertmanager', 'pagerduty']);
  expect(PATHS.filter(isHttpAlert)).toEqual(['webhook', 'slack', 'alertmanager', 'pagerduty']);
});

test.each([
  `webhook meta send=incidents ${TO}`,
  `webhook meta send=events every-member=true select nodes ${TO}`,
  `webhook meta send=incidents ${TO} meta send=events every-member=true`,
  'mail meta send=incidents',
  `slack meta send=incidents every-member=false ${TO}`,
  `pagerduty ${TO} attributes token=secret:file:/etc/key`,
  '/bin/agent meta send=anything',
])('alert a %s is valid', (rest) => {
  expect(errors(`alert a ${rest}`)).toEqual([]);
});

test.each([
  [`webhook meta send=incident ${TO} ${TO}2`, 'send must be incidents or events'],
  ['mail to ops@example.com meta send=all', 'send must be incidents or events'],
  ['/bin/agent meta send=incidents', 'remove send=incidents, or use a built-in alert (webhook, mail,'],
  [`slack ${TO} meta send=events`, 'remove send=events, or use the path webhook'],
  [`slack select nodes ${TO}`, 'select applies only to events: remove it, or use the path webhook'],
  [`webhook select nodes ${TO} meta send=incidents`, 'remove it, or set send=events'],
  [`webhook meta send=incidents ${TO} meta every-member=yes`, 'every-member applies only to events'],
  [`pagerduty ${TO} attributes token=K3Y ${TO}2`, 'add "attributes token=KEY"'],
  ['pagerduty attributes token=K3Y', 'add "to https://events.pagerduty.com/v2/enqueue"'],
  ['alertmanager', 'alertmanager needs a recipient'],
])('alert a %s is refused when it is proposed, but not when it is applied', (rest, problem) => {
  const found = errors(`alert a ${rest}`);
  expect(found).toEqual([expect.stringContaining(problem)]);
  expect(found.join()).not.toMatch(/T0PSECRET|K3Y/);
  const levels: string[] = [];
  for (const value of readConfiguration(`alert a ${rest}`).alerts)
    checkEntity({ kind: 'alert', value }, (level) => levels.push(level));
  expect(levels).toEqual([]);
});

test.each(['slack', 'alertmanager', 'pagerduty'])('the URL and the token of %s are hidden', (path) => {
  const configuration = readConfiguration(`alert a ${path} attributes token=R0UTINGKEY ${TO}`);
  const shown = JSON.stringify(withoutSecrets(configuration));
  expect(shown).toContain('receiver.example.com');
  expect(shown).not.toMatch(/T0PSECRET|R0UTINGKEY/);
});
