import { escapeControlCharacters, escapeControlCharactersDeep, unwritableInXml } from '@holdfast/text';
import { describe, expect, test } from 'vitest';
import { isSecretName, redactOutput, secretParameterValues } from '../../src/index.ts';

describe('names of secret parameters', () => {
  // These are parameter names of the agents that Debian ships.
  test.each([
    'password passwd monitor_password replication_passwd snmp_priv_passwd test_passwd monpassword incoming_password',
    'apikey access_key secret_key secret token erlang_cookie community replication_master_ssl_key tlskey test_pass pin',
    'check_passwd admin_password db_passwd',
  ])('secret: %s', (names) => {
    expect(names.split(' ').filter((name) => !isSecretName(name))).toEqual([]);
  });

  test.each([
    'passwd_script password_script token_file cookie_file use_cookies check_passwd_use_empty snmp_auth_prot',
    'login ipaddr port key ping_timeout smb_passdb_backend keyfile private_ip_address tlscert target-role pinned',
  ])('not secret: %s', (names) => {
    expect(names.split(' ').filter(isSecretName)).toEqual([]);
  });
});

describe('secret values in a string', () => {
  test('are redacted completely, even if one is a prefix of another', () => {
    const parameters = { password: 'hunter', admin_password: 'hunter2000', login: 'root' };
    expect(redactOutput('root: hunter2000, hunter', secretParameterValues(parameters))).toBe(
      'root: ******, ******',
    );
  });

  test('are also redacted in JSON', () => {
    const parameters = { password: 'a"b\\c' };
    expect(redactOutput(JSON.stringify({ said: 'no a"b\\c' }), secretParameterValues(parameters))).toBe(
      '{"said":"no ******"}',
    );
  });
});

describe('control characters', () => {
  test('are escaped so that they have no effect on a terminal', () => {
    expect(escapeControlCharacters('a\u001b[2J\u0007\u009b31m\u202eb\r\n\tc')).toBe(
      'a\\u001b[2J\\u0007\\u009b31m\\u202eb\\u000d\n\tc',
    );
    expect(escapeControlCharactersDeep({ a: ['\u001bc', 1, null] })).toEqual({ a: ['\\u001bc', 1, null] });
    expect(escapeControlCharacters('Grüße, 日本語 👋')).toBe('Grüße, 日本語 👋');
  });

  test('that XML cannot represent are detected', () => {
    expect(unwritableInXml('ab\u0001')).toBe(2);
    expect(unwritableInXml('\ud800')).toBe(0);
    expect(unwritableInXml('tab\t line\n return\r 👋')).toBeUndefined();
  });
});
