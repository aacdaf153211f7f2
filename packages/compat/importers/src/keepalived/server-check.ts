import { quoteForShell } from '@holdfast/text';
import type { Outcome } from '../import-result.ts';
import type { ReportOutcome } from './line-outcomes.ts';
import type { KeepalivedStatement } from './parse-keepalived.ts';
import { poolOutcome } from './pool-outcomes.ts';
import { commandWords, INVALID_COMMAND, userOf } from './script-command.ts';

/** The health check parameters of `ocf:holdfast:pool`. */
export interface PoolCheck {
  readonly check: string;
  readonly check_ask?: string;
  readonly check_host?: string;
  readonly check_status?: string;
}

/** The properties of a real server that its checks need. */
export interface CheckedServer {
  readonly ip: string;
  readonly port: string;
  /** The `virtualhost` of the real server or of its virtual server, if any. */
  readonly site: string | undefined;
  /** The `script_user` of the host. */
  readonly user: string | undefined;
}

/** keepalived check types in order of preference. Application-level checks come before a plain connection test. */
const KINDS = [
  'MISC_CHECK',
  'SSL_GET',
  'HTTP_GET',
  'DNS_CHECK',
  'SMTP_CHECK',
  'TCP_CHECK',
  'PING_CHECK',
  'UDP_CHECK',
];
const KEPT: Outcome = ['kept', 'converted to the health check of the pool'];
const EXTRA_CHECK: Outcome = [
  'dropped',
  'only one check per server is supported: the most thorough one is kept',
];
const CUSTOM_ENDPOINT: Outcome = [
  'dropped',
  "pool checks always connect from the load balancer itself to the server's own address and port",
];

export function isCheck(keyword: string): boolean {
  return /^[A-Z]+_(CHECK|GET)$/.test(keyword);
}

/** Translates the health check of one real server. Without a check, keepalived treats the server as healthy. */
export function checkOf(
  checks: readonly KeepalivedStatement[],
  server: CheckedServer,
  report: ReportOutcome,
): PoolCheck {
  const ranked = [...checks].sort((a, b) => rank(a) - rank(b));
  const [chosen, ...others] = ranked.filter((each) => rank(each) < KINDS.length);
  for (const each of others) report(each, EXTRA_CHECK);
  for (const each of ranked.filter((one) => rank(one) === KINDS.length))
    report(each, ['dropped', 'pools do not support this check type: use a command instead (check=command)']);
  if (chosen === undefined) return { check: 'none' };
  return translate(chosen, server, report);
}

/** Returns the check of a real server that `checkOf` translates. */
export function chosenCheck({ block = [] }: KeepalivedStatement): KeepalivedStatement | undefined {
  return block.filter((each) => rank(each) < KINDS.length).sort((a, b) => rank(a) - rank(b))[0];
}

function rank({ words: [keyword = ''] }: KeepalivedStatement): number {
  const at = KINDS.indexOf(keyword);
  return at < 0 ? KINDS.length : at;
}

function translate(statement: KeepalivedStatement, server: CheckedServer, report: ReportOutcome): PoolCheck {
  const [kind = ''] = statement.words;
  const inner = statement.block ?? [];
  const value = (keyword: string) => inner.find(({ words }) => words[0] === keyword)?.words[1];
  const port = value('connect_port');
  const address = value('connect_ip');
  const isElsewhere = (port !== undefined && port !== server.port) || address !== undefined;
  for (const each of inner) {
    const [keyword = ''] = each.words;
    if (/^(connect_(ip|port)|bindto|bind_port|bind_if|fwmark)$/.test(keyword)) report(each, CUSTOM_ENDPOINT);
    else if (/^(misc_(path|timeout)|user|name|type|url)$/.test(keyword)) report(each, KEPT);
    else if (/^(misc_dynamic|helo_name|http_protocol|enable_sni|fast_recovery|host)$/.test(keyword))
      report(each, ['dropped', 'pool checks do not have this setting']);
    else report(each, poolOutcome(each));
  }
  switch (kind) {
    case 'HTTP_GET':
    case 'SSL_GET':
      return httpCheck(kind === 'SSL_GET' ? 'https' : 'http', statement, server, report);
    case 'MISC_CHECK':
      return commandCheck(statement, server, report);
    case 'DNS_CHECK':
      report(statement, KEPT);
      for (const each of inner)
        if (each.words[0] === 'type')
          report(each, ['changed', 'the DNS check always queries the SOA record']);
      return { check: 'dns', check_ask: value('name') ?? '.' };
    case 'PING_CHECK':
      report(statement, KEPT);
      return { check: 'command', check_ask: 'ping -c 1 "$POOL_SERVER"' };
    case 'UDP_CHECK':
      report(statement, [
        'dropped',
        'a missing UDP reply is inconclusive: use a command instead (check=command)',
      ]);
      return { check: 'none' };
    default:
      report(
        statement,
        kind === 'SMTP_CHECK' || isElsewhere
          ? ['changed', 'replaced by a TCP connection check on the port of the server']
          : KEPT,
      );
      return { check: 'tcp' };
  }
}

function httpCheck(
  check: 'http' | 'https',
  statement: KeepalivedStatement,
  { site }: CheckedServer,
  report: ReportOutcome,
): PoolCheck {
  const urls = (statement.block ?? []).filter(({ words }) => words[0] === 'url');
  const [url, ...others] = urls;
  for (const each of others) report(each, ['dropped', 'only the first URL is checked']);
  report(statement, KEPT);
  const lines = url?.block ?? [];
  const value = (keyword: string) => lines.find(({ words }) => words[0] === keyword)?.words.slice(1);
  for (const each of lines)
    if (/^(digest|regex)/.test(each.words[0] ?? ''))
      report(each, [
        'dropped',
        'only the HTTP status is checked: use check=command to check the response body',
      ]);
    else if (/^(path|status_code|virtualhost)$/.test(each.words[0] ?? '')) report(each, KEPT);
  const host =
    value('virtualhost')?.[0] ??
    statement.block?.find(({ words }) => words[0] === 'virtualhost')?.words[1] ??
    site;
  return {
    check,
    check_ask: value('path')?.[0] ?? '/',
    check_status: value('status_code')?.join(' ') ?? '200-299',
    ...(host === undefined ? {} : { check_host: host }),
  };
}

/** Translates a `MISC_CHECK` to a shell command that becomes the program, with keepalived's arguments and user. */
function commandCheck(
  statement: KeepalivedStatement,
  server: CheckedServer,
  report: ReportOutcome,
): PoolCheck {
  const line = (keyword: string) => statement.block?.findLast(({ words }) => words[0] === keyword);
  const path = line('misc_path');
  const words = path && commandWords(path);
  report(statement, words ? KEPT : INVALID_COMMAND);
  if (words === undefined) return { check: 'none' };
  if (line('misc_dynamic'))
    report(statement, ['changed', 'any exit code but 0 fails, and none sets the weight']);
  report(statement, ['changed', 'runs as in keepalived, but enable_script_security does not apply']);
  const [user, group] = (userOf(line('user')?.words.slice(1)) ?? server.user)?.split(':') ?? [];
  const name = user === undefined ? '$(id -un keepalived_script 2>/dev/null || id -un)' : quoteForShell(user);
  const ids = `--reuid "$u" --regid ${group === undefined ? '"$(id -g "$u")"' : quoteForShell(group)} --clear-groups`;
  const command = words.map((word) => forAnyServer(word, server)).join(' ');
  return { check: 'command', check_ask: `u=${name}; exec setpriv ${ids} -- ${command}` };
}

/** Quotes an argument. The server's address and port become pool variables, so that all servers can share it. */
function forAnyServer(word: string, { ip, port }: CheckedServer): string {
  if (word === ip) return '"$POOL_SERVER"';
  if (word === port && port !== '') return '"$POOL_PORT"';
  return word === `${ip}:${port}` ? '"$POOL_SERVER:$POOL_PORT"' : quoteForShell(word);
}

/**
 * Returns one check for all servers of a pool. If the checks are different commands, the result is a command that
 * selects among them by server. Returns undefined if the checks differ in any other way.
 */
export function commonCheck(
  servers: readonly { readonly ip: string; readonly port: string; readonly check: PoolCheck }[],
): PoolCheck | undefined {
  const [first] = servers;
  if (first === undefined) return { check: 'none' };
  const texts = new Set(servers.map(({ check }) => JSON.stringify(check)));
  if (texts.size === 1) return first.check;
  if (servers.some(({ check }) => check.check !== 'command')) return undefined;
  const cases = servers.map(
    ({ ip, port, check }) =>
      `${quoteForShell(`${ip}/`)}${port === '' ? '*' : quoteForShell(port)}) ${check.check_ask};;`,
  );
  return {
    check: 'command',
    check_ask: `case $POOL_SERVER/$POOL_PORT in ${[...new Set(cases)].join(' ')} esac`,
  };
}
