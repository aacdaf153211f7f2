import { describe, expect, test } from 'vitest';
import {
  harmlessData,
  harmlessValue,
  isMaskedValue,
  redactArguments,
  secretsToSearchFor,
  secretTest,
  textRedactor,
} from '../src/index.ts';

const isSecret = secretTest(['vault']);
const SECRET = 'Zq7x41wK9';

/** The name of a parameter, its value with `S!` for the secret, and what may be shown of it. */
const SPELLINGS = [
  ['password', 'S!', '******'],
  [
    'description',
    "The shop's PostgreSQL on web-1 (v2), as admin / S!",
    "The shop's PostgreSQL on web-1 (v2), as admin ******",
  ],
  ['description', 'IPMI of m1 at 192.0.2.1: S!', 'IPMI of m1 at ******'],
  ['description', 'sesame is the password, or S!', '******'],
  [
    'description',
    'HAProxy, WordPress and iSCSI of node01 for the key-value store 15.4 S!',
    'HAProxy, WordPress and iSCSI of node01 for the key-value store 15.4 ******',
  ],
  ['description', 'SNMP community is tigerlily S!', '******'],
  ['description', 'Zugang: Sonnenblume S!', '******'],
  ['comments', 'ask for S!', 'ask for ******'],
  ['vault', 'S!', '******'],
  ['masterauth', 'S!', '******'],
  ['bindpw', 'S!', '******'],
  ['license_key', 'S!', '******'],
  ['ready_command', 'mysqladmin -u monitor -pS! ping', 'mysqladmin ******'],
  ['ready_command', 'curl -fu monitor:S! http://127.0.0.1/health', 'curl ******'],
  ['ready_command', "curl -H 'Authorization: Bearer S!' http://127.0.0.1/", 'curl ******'],
  ['ready_command', 'redis-cli -a S! ping', 'redis-cli ******'],
  ['command', 'exec /usr/bin/redis-server --requirepass S!', 'exec /usr/bin/redis-server ******'],
  ['command', 'X=S! app', '******'],
  ['command', 'echo S!|login', 'echo ******'],
  ['command', 'app\nS!', 'app\n******'],
  ['notify_master', '/usr/bin/notify S!', '/usr/bin/notify ******'],
  ['ready_http', 'http://127.0.0.1:8080/health?key=S!', 'http://127.0.0.1:8080/health?******'],
  ['url', 'https://host/#S!', 'https://host/#******'],
  ['url', 'https://host/ping/S!', 'https://host/******'],
  ['url', 'https://S!@host/repo.git', 'https://******@host/repo.git'],
  ['url', 'postgres://app:S!@db:5432/shop', 'postgres://******@db:5432/shop'],
  ['url', 'redis://:a/b@S!@cache', 'redis://******'],
  ['url', 'https://host/?user=a@S!', 'https://******'],
  ['url', 'jdbc:sqlserver://db:1433;pwd=S!', 'jdbc:sqlserver://db:1433;******'],
  ['source', 'app:S!@tcp(db:3306)/shop', '******'],
  ['source', 'scott/S!@orcl', '******'],
  ['source', 'db:5432:shop:app:S!', '******'],
  ['login', 'admin:S!', '******'],
  ['source', 'Server=db;Uid=app;Pwd=S!', 'Server=db;Uid=app;Pwd=******'],
  ['conninfo', "host=db port=5432 password='a b=S!' user=app", 'host=db port=5432 password=******'],
  ['options', 'rw,vers=3.0,username=app,password=a,S!', 'rw,vers=3.0,username=app,password=******'],
  ['options', '-pS!', '******'],
  ['options', 'anything=S!', 'anything=******'],
  ['hba', 'host all all all ldap ldapbindpasswd=S!', 'host all all all ldap ldapbindpasswd=******'],
  ['run_opts', '-e X=S!', '******'],
  ['settings', 'max_connections=200 primary_conninfo=S!', 'max_connections=200 primary_conninfo=******'],
  ['environment', 'PORT=80 X=S! Y=secret:file:/y', 'PORT=****** X=****** Y=secret:file:/y'],
  ['environment', "X='a S!=b'", 'X=******'],
  ['environment', 'X=a S!', 'X=****** ******'],
  ['config', '{"auth":"S!"}', '******'],
  ['config', '<login>S!</login>', '******'],
  ['drill-running', '{"probe":"command: x \\"S!\\"","id":"d"}', '{"probe":"******","id":"d"}'],
  ['header', 'X-Api: S!', '******'],
  ['phrase', 'open S!', '******'],
].map(([name = '', value = '', shown = '']) => ({ name, value: value.replace('S!', SECRET), shown }));

describe.each(SPELLINGS)('$name=$value', ({ name, value, shown }) => {
  test('is reduced to its harmless part, which cannot be stored', () => {
    expect(harmlessValue(name, value, isSecret)).toBe(shown);
    expect(harmlessValue(name, shown, isSecret)).toBe(shown);
    expect(isMaskedValue(shown)).toBe(true);
  });

  test('is masked where a program repeats the value, or only the secret', () => {
    const redact = textRedactor(secretsToSearchFor({ name, value }, isSecret));
    expect(redact(`+ ${value}`)).not.toContain(SECRET);
    expect(redact(`access denied for "${SECRET}"`)).not.toContain(SECRET);
  });

  // Only the daemon knows the private parameters.
  if (name !== 'vault')
    test('is not in the audit record of a command', () => {
      for (const words of [[`${name}=${value}`], [`--set=${name}=${value}`], [`params ${name}="${value}"`]])
        expect(redactArguments(['configure', ...words]).join(' ')).not.toContain(SECRET);
    });
});

test.each([
  ['ip', '192.0.2.1'],
  ['ip', '2001:db8::1/64'],
  ['ready_tcp', '[::1]:8080'],
  ['mac', '52:54:00:ab:cd:ef'],
  ['device', 'nfs.example.com:/export/shop'],
  ['directory', '/var/lib/postgresql/16/main'],
  ['host_key', '/etc/ssl/key.pem'],
  ['bypass', 'true'],
  ['score', '-INFINITY'],
  ['since', '2027-01-01T02:00:00.749Z'],
  ['from', 'ops@example.com'],
  ['image', 'docker.io/library/nginx:1.27-alpine'],
  ['options', 'noatime,vers=4.2'],
  ['pcmk_host_map', 'n1:1;n2:outlet2'],
  ['node_list', 'n1 n2'],
  ['hosts', 'db-1=192.0.2.1 db-2=2001:db8::2'],
  ['hba', 'host all app 192.0.2.0/24 scram-sha-256; local all all peer'],
  ['targets', '192.0.2.1 192.0.2.2:80'],
  ['ready_http', 'http://127.0.0.1:8080/api/v1/health'],
  ['command', '/usr/bin/app'],
  ['password', 'secret:file:/etc/db'],
  ['replication-of-pg', 'revision=2 term=1 primary=n1'],
  ['db_REPL_INFO', 'n1|binlog.000001|4'],
])('%s=%s is shown', (name, value) => {
  expect(harmlessValue(name, value, isSecret)).toBe(value);
});

test.each([
  ['https://chat/plain/path', 'https://chat/******'],
  ['0123456789abcdef0123456789abcdef', '******'],
  ['ops@example.com', 'ops@example.com'],
  ['/var/log/alerts', '/var/log/alerts'],
])('the recipient %s is shown as %s', (value, shown) => {
  const alert = { name: 'alert', children: [{ name: 'recipient', attributes: { value }, children: [] }] };
  expect(harmlessData(alert).children[0]?.attributes.value).toBe(shown);
});

test('a password that is an ordinary word is masked in output if an option introduces it', () => {
  for (const value of ['mysql -ptulip', 'redis-cli -a tulip', 'curl -u app:tulip', 'x --requirepass "tulip"'])
    expect(textRedactor(secretsToSearchFor({ name: 'command', value }))('no tulip')).toBe('no ******');
});

test('the ordinary words of a command and of the environment stay readable in output', () => {
  const pairs = [
    {
      name: 'command',
      value: 'app --listen 127.0.0.1:8080 -p 8080 --config /etc/App1x.conf db-node-01 monitor',
    },
    { name: 'environment', value: 'MODE=production PORT=8080' },
  ];
  const text = 'monitor on db-node-01: production: /etc/App1x.conf: cannot --listen on 127.0.0.1:8080';
  expect(textRedactor(secretsToSearchFor(pairs))(text)).toBe(text);
});

test.each([
  'a',
  'a ',
  'a=',
  'a:',
  ':',
  'a,',
  'a.',
  '/a',
  ' ',
  'a@',
  'a://',
  'a=1 ',
  '-u ',
  '-p',
  'A1',
  'pass',
])('a very long value of repeated "%s" takes linear time', (piece) => {
  for (const name of ['command', 'options', 'environment', 'node_list'])
    for (const start of ['', 'x ', 'http://h/']) {
      const value = `${start}${piece.repeat(131_000 / piece.length)}"`;
      expect(harmlessValue(name, value)).toContain('******');
      secretsToSearchFor({ name, value });
    }
});

test('the ordinary words of a hidden description are not masked in a log', () => {
  const redact = textRedactor(
    secretsToSearchFor({ description: 'Second auth node, with the key for backups' }),
  );
  expect(redact('waiting for node m1')).toBe('waiting for node m1');
});
