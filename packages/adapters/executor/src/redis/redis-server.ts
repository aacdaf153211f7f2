import { connect, type NetConnectOpts } from 'node:net';
import { networkInterfaces } from 'node:os';
import type { RedisSettings } from './redis-settings.ts';

/** What a running Redis server says about itself. */
export interface RedisServer {
  /** Also true if the server does not tell. */
  readonly mayHaveKeys: boolean;
  readonly hasReplicas: boolean;
  /** Whether it is a replica that is connected to its primary. */
  readonly follows: boolean;
}

const ANSWER_MS = 5000;
const NOBODY_LISTENS = ['ENOENT', 'ECONNREFUSED'];

/**
 * Queries the server that runs with these settings, whoever has started it. Returns undefined if there is none.
 * @param socket the one that the agent gives its server
 */
export async function queryRedisServer(
  settings: RedisSettings,
  socket: string,
): Promise<RedisServer | undefined> {
  const port = Number(settings.get('port') ?? 6379);
  const host = localAddress(settings.get('bind') ?? '*');
  const places = [
    ...[socket, settings.get('unixsocket')].flatMap((path) => (path ? { path } : [])),
    ...(port > 0 && host ? [{ host, port }] : []),
  ];
  for (const place of places) {
    const info = await readInfo(place, settings.get('requirepass'));
    if (info !== undefined)
      return {
        mayHaveKeys: !/^# Keyspace/m.test(info) || /^db\d+:keys=/m.test(info),
        hasReplicas: /^connected_slaves:[1-9]/m.test(info),
        follows: /^master_link_status:up/m.test(info),
      };
  }
  return undefined;
}

/** A virtual IP in `bind` may be on another node, whose server must not be taken for this one. */
function localAddress(bind: string): string | undefined {
  const own = Object.values(networkInterfaces()).flatMap((each = []) => each.map(({ address }) => address));
  return bind
    .split(/\s+/)
    .map((each) =>
      each
        .replace(/^-/, '')
        .replace(/^(\*|0\.0\.0\.0|localhost)$/, '127.0.0.1')
        .replace(/^::\*?$/, '::1'),
    )
    .find((each) => own.includes(each));
}

/** Returns as much of the answer to INFO as arrives, or undefined if nothing listens. */
function readInfo(place: NetConnectOpts, password: string | undefined): Promise<string | undefined> {
  const commands = [...(password ? [['AUTH', password]] : []), ['INFO'], ['QUIT']];
  const encode = (words: string[]) =>
    `*${words.length}\r\n${words.map((each) => `$${Buffer.byteLength(each)}\r\n${each}\r\n`).join('')}`;
  return new Promise((resolve) => {
    let answer = '';
    const socket = connect(place, () => socket.write(commands.map(encode).join('')));
    socket.setTimeout(ANSWER_MS, () => socket.destroy());
    socket.on('data', (chunk) => {
      answer += chunk;
    });
    socket.on('error', ({ code = '' }: NodeJS.ErrnoException) =>
      resolve(NOBODY_LISTENS.includes(code) ? undefined : ''),
    );
    socket.on('close', () => resolve(answer));
  });
}
