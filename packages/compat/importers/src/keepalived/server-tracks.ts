import { BlockReader, durationOf, numberIn } from './block-reader.ts';
import type { HealthChecks } from './health-checks.ts';
import type { KeepalivedStatement } from './parse-keepalived.ts';
import type { ParsedHost } from './parsed-host.ts';
import { checkTiming, type VirtualServer } from './pool-statements.ts';
import { commandLine, commandWords, userOf } from './script-command.ts';
import { consequenceOf, inspectScript, RETURNS_BY_ITSELF } from './script-inspection.ts';
import { chosenCheck } from './server-check.ts';
import type { Track } from './vrrp-tracks.ts';

/** A real server whose failure makes a host give up a virtual IP. */
export interface FollowedServer {
  readonly virtual: VirtualServer;
  readonly real: KeepalivedStatement;
  readonly command: readonly string[];
}

const NOT_RUN = 'not run, because pools have no notify scripts';

/**
 * Finds the real servers that the virtual IP follows: those whose `notify_down` stops keepalived, and those of a pair
 * in which each host lists only a server of its own, as for two MySQL masters.
 * @param parts the definitions of one virtual server
 * @param hasInstance whether a VRRP instance has its address
 */
export function followedServers(parts: readonly VirtualServer[], hasInstance: boolean): FollowedServer[] {
  const lists = parts.map(({ statement }) => linesOf(statement, 'real_server'));
  const isOneEach =
    parts.length > 1 &&
    lists.every(({ length }) => length === 1) &&
    new Set(lists.map(([real]) => real?.words.join(' '))).size === parts.length &&
    parts.every(({ statement }) => linesOf(statement, 'sorry_server').length === 0);
  return parts.flatMap((virtual, at) => {
    const { host, statement } = virtual;
    const reals = lists[at] ?? [];
    const inspect = (line: KeepalivedStatement) => inspectScript(commandWords(line) ?? [], host);
    const quorumScripts = linesOf(statement, 'quorum_down');
    const explained = new Set<KeepalivedStatement>();
    const followed = reals.flatMap((real): FollowedServer[] => {
      const scripts = [...linesOf(real, 'notify_down'), ...(reals.length === 1 ? quorumScripts : [])];
      const command = checkCommand(real, statement);
      if (!hasInstance || command === undefined) return [];
      if (!isOneEach && !scripts.some((line) => inspect(line).stops)) return [];
      const effect = `${host.name} gives up the virtual IPs while the check of ${real.words[1]} fails`;
      for (const line of scripts) explained.add(line);
      for (const line of scripts.length > 0 ? scripts : [real])
        host.reportFirst(line, [
          'changed',
          `${line === real ? 'unlike keepalived,' : 'not run; instead,'} ${effect}. ${RETURNS_BY_ITSELF}`,
        ]);
      return [{ virtual, real, command }];
    });
    for (const line of [...quorumScripts, ...reals.flatMap((real) => linesOf(real, 'notify_down'))]) {
      const consequence = explained.has(line) ? undefined : consequenceOf(inspect(line));
      if (consequence !== undefined) host.reportFirst(line, ['dropped', `${NOT_RUN}; ${consequence}`]);
    }
    for (const line of reals.flatMap((real) => linesOf(chosenCheck(real), 'misc_path'))) {
      const consequence = consequenceOf(inspect(line));
      if (consequence !== undefined) host.reportFirst(line, ['changed', consequence]);
    }
    return followed;
  });
}

/** Adds the checks of the servers that a host follows, and returns their tracks. */
export function serverTracks(
  servers: readonly FollowedServer[],
  host: ParsedHost,
  checks: HealthChecks,
): Track[] {
  const own = servers.filter(({ virtual }) => virtual.host === host);
  return own.map(({ virtual, real, command }) => {
    const { interval, timeout, fall } = checkTiming(virtual.statement, real);
    const timeoutS = numberIn(timeout, 0.001, Number.MAX_SAFE_INTEGER) ?? 1;
    const user = userOf(linesOf(chosenCheck(real), 'user').at(-1)?.words.slice(1));
    const position = linesOf(virtual.statement, 'real_server').indexOf(real);
    const name = checks.add(
      host,
      `server-${virtual.ip}-${virtual.port}${position > 0 ? `-${position + 1}` : ''}`,
      {
        command: commandLine(command),
        user: user ?? host.defaults.user,
        interval: durationOf(numberIn(interval, 0.001, Number.MAX_SAFE_INTEGER) ?? 1),
        timeout: durationOf(timeoutS),
        fall: String(fall),
        timeoutS,
      },
    );
    return { kind: 'script', name, weight: 0, isReverse: false };
  });
}

function linesOf(parent: KeepalivedStatement | undefined, keyword: string): KeepalivedStatement[] {
  return new BlockReader(parent?.block, () => undefined).all(keyword);
}

/** Returns a command that makes the check of a real server, or undefined if it has none that a command can make. */
function checkCommand(real: KeepalivedStatement, virtual: KeepalivedStatement): string[] | undefined {
  const check = chosenCheck(real);
  const value = (parent: KeepalivedStatement | undefined, keyword: string) =>
    linesOf(parent, keyword).at(-1)?.words[1];
  const ip = value(check, 'connect_ip') ?? real.words[1] ?? '';
  const port = value(check, 'connect_port') ?? real.words[2] ?? virtual.words[2] ?? '';
  if (!/^[\w.:-]+$/.test(ip) || !/^\d+$/.test(port)) return undefined;
  const kind = check?.words[0];
  if (kind === 'TCP_CHECK' || kind === 'SMTP_CHECK') return ['/bin/bash', '-c', `</dev/tcp/${ip}/${port}`];
  if (kind === 'PING_CHECK') return ['ping', '-c', '1', ip];
  if (kind === 'MISC_CHECK') return linesOf(check, 'misc_path').map(commandWords).at(-1);
  if (kind !== 'HTTP_GET' && kind !== 'SSL_GET') return undefined;
  const [url] = linesOf(check, 'url');
  // curl fails for a status from 400, which a healthy server may be expected to return.
  if (linesOf(url, 'status_code').some(({ words }) => words.some((each) => /^[45]/.test(each))))
    return undefined;
  const site = [url, check, real, virtual].map((each) => value(each, 'virtualhost')).find(Boolean);
  const origin = `${kind === 'SSL_GET' ? 'https' : 'http'}://${ip.includes(':') ? `[${ip}]` : ip}:${port}`;
  const path = (value(url, 'path') ?? '').replace(/^\/?/, '/');
  return ['curl', '-fgks', ...(site === undefined ? [] : ['-H', `Host: ${site}`]), origin + path];
}
