import { describe, expect, test } from 'vitest';
import {
  isSecretName,
  redactArguments,
  redactForAudit,
  redactOutput,
  redactUrl,
  redactValue,
  secretsToSearchFor,
  secretTest,
  secretValuesOf,
  textRedactor,
  withoutSecrets,
} from '../src/index.ts';

describe('the secret parts of a value', () => {
  test.each([
    ['password', 'tulip', '******'],
    ['vault', 'tulip', '******'],
    [
      'environment',
      'PORT=80 DB_PASSWORD=tulip STRIPE_KEY=tulip',
      'PORT=80 DB_PASSWORD=****** STRIPE_KEY=******',
    ],
    ['environment', 'X=tulip4711tulip MODE=production', 'X=****** MODE=production'],
    ['environment', 'DB=postgres://app:tulip@db/shop', 'DB=postgres://app:******@db/shop'],
    ['environment', 'SLACK_HOOK=https://chat/T1/tulip', 'SLACK_HOOK=https://chat/******'],
    ['url', 'redis://:tulip@tulip/tulip@cache:6379', 'redis://:******@cache:6379'],
    ['url', 'https://host/status?deep=1&token=tulip', 'https://host/status?deep=1&token=******'],
    ['conninfo', "host=db password='tulip tulip' port=1", "host=db password='******' port=1"],
    ['command', 'app --password tulip --api-key=tulip -v', 'app --password ****** --api-key=****** -v'],
    ['command', 'curl https://hooks.slack.com/services/tulip', 'curl https://hooks.slack.com/******'],
  ])('%s=%s', (name, value, shown) => {
    const isSecret = secretTest(['vault']);
    expect(redactValue(name, value, isSecret)).toBe(shown);
    expect(redactValue(name, shown, isSecret)).toBe(shown);
    expect([...secretValuesOf({ name, value }, isSecret)].join()).toContain('tulip');
  });

  test.each([
    ['password', 'secret:file:/etc/db'],
    ['password', 'lrm://'],
    ['environment', 'DB_PASSWORD=secret:credential:db'],
    ['ready_http', 'http://127.0.0.1:8080/users/a@b'],
    ['command', 'app --password-file /etc/db --token-file=/etc/token'],
  ])('%s=%s has none', (name, value) => {
    expect(redactValue(name, value, isSecretName)).toBe(value);
  });

  test('every URL in an alert is secret after its host', () => {
    const recipient = {
      name: 'recipient',
      attributes: { value: 'https://tulip@chat/a/tulip' },
      children: [],
    };
    const alert = { name: 'alert', attributes: { id: 'chat' }, children: [recipient] };
    expect(withoutSecrets(alert).children[0]?.attributes.value).toBe('https://******@chat/******');
    expect(redactUrl('https://shop:tu@l/ip@chat/hook')).toBe('chat/...');
  });

  test('a private parameter that is named like a property does not hide that property', () => {
    const resource = { id: 'web', type: 'x', pairs: [{ name: 'id', value: 'tulip' }] };
    expect(withoutSecrets(resource, secretTest(['id']))).toEqual({
      ...resource,
      pairs: [{ name: 'id', value: '******' }],
    });
  });

  test.each(['a', 'a=', '--', '-', '://a:', 'http://', '<nvpair ', 'environment=', 'a=environment=', '--a '])(
    'the longest possible value of repeated "%s" is searched',
    (piece) => {
      const value = `=${piece.repeat(131_000 / piece.length)}`;
      expect(redactValue('command', value, isSecretName)).toBe(value);
    },
  );
});

describe('known secrets', () => {
  test('are found in output when escaped, split into lines or truncated', () => {
    expect(redactOutput('p%26ss p&amp;ss', ['p&ss'])).toBe('****** ******');
    expect(redactOutput('> first\n> second', ['first\nsecond'])).toBe('> ******\n> ******');
    expect(redactOutput('efghijkl and abcdefg', ['abcdefghijkl'])).toBe('****** and ******');
  });

  test('leave unrelated text alone if they are short, switches or numbers in JSON', () => {
    const redact = textRedactor(['art', 'true', '1234']);
    expect(redact('{"msg":"start: art\\nart 1234","ok":true,"ms":1234}')).toBe(
      '{"msg":"start: ******\\n****** ******","ok":true,"ms":1234}',
    );
  });

  test('are not searched for if they are also the name of a resource', () => {
    const pairs = ['postgres', 'tulip'].map((value) => ({ name: 'password', value }));
    expect(secretsToSearchFor({ id: 'postgres', pairs }, isSecretName, ['old'])).toEqual(['tulip', 'old']);
  });
});

describe('a command', () => {
  test.each([
    'params environment=DB_PASSWORD=tulip',
    'resource param web set environment DB_PASSWORD=tulip',
    'example redis --set=password=tulip',
    'configure alert chat webhook to http://chat/tulip',
    'alert recipient add chat value=http://chat/tulip',
  ])('is recorded without its secret: %s', (line) => {
    for (const words of [line.split(' '), [line]].slice(0, line.includes(' set ') ? 1 : 2))
      expect(redactArguments(words).join(' ')).toMatch(/^(?!.*tulip).*\(hidden\)/);
  });

  test('loses a value that is known to be secret, wherever it stands', () => {
    expect(redactForAudit('crm_resource -p vault -v tulip', isSecretName, ['tulip'])).toBe(
      'crm_resource -p vault -v (hidden)',
    );
  });
});
