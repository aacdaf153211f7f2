import { createConnection } from 'node:net';

const TIMEOUT_MS = 2000;
/** Maximum commands per connection, so that they fit into HAProxy's buffer. */
const MAX_COMMANDS = 50;
/** The maintenance and drain bits of a server's `srv_admin_state`. */
const NOT_READY_MASK = 0x3f;
const IN_MAINTENANCE = 0x01;

/** The state of a server as reported by a running HAProxy. */
export interface PresentServer {
  readonly name: string;
  readonly weight: number;
  /** Whether the server is neither in maintenance nor draining. */
  readonly isReady: boolean;
  /** Whether the server is in maintenance: it gets no new clients, but open connections continue. */
  readonly isLeaving: boolean;
}

/** Sends commands to HAProxy's stats socket. @returns the joined responses @throws Error on no response */
export async function sendHaproxyCommands(socket: string, commands: readonly string[]): Promise<string> {
  const responses: string[] = [];
  for (let from = 0; from < commands.length; from += MAX_COMMANDS)
    responses.push(await sendLine(socket, commands.slice(from, from + MAX_COMMANDS).join(';')));
  return responses.join('\n');
}

/** Returns the `description` (hash) of the running configuration, or undefined if HAProxy does not respond. */
export async function runningConfigHash(socket: string): Promise<string | undefined> {
  const text = await sendHaproxyCommands(socket, ['show info']).catch(() => '');
  return /^description: (.*)$/m.exec(text)?.[1];
}

/** Returns the servers of the running HAProxy. */
export async function presentServers(socket: string): Promise<PresentServer[]> {
  const rows = tableOf(await sendHaproxyCommands(socket, ['show servers state servers']), ' ');
  return rows.map((row) => {
    const state = Number(row.srv_admin_state);
    return {
      name: row.srv_name ?? '',
      weight: Number(row.srv_uweight),
      isReady: (state & NOT_READY_MASK) === 0,
      isLeaving: (state & IN_MAINTENANCE) !== 0,
    };
  });
}

/** Returns each server's current connections, or requests in HTTP mode, by its HAProxy name. */
export async function openSessions(socket: string): Promise<ReadonlyMap<string, number>> {
  const rows = tableOf(await sendHaproxyCommands(socket, ['show stat servers 4 -1']), ',');
  return new Map(rows.map((row) => [row.svname ?? '', Number(row.scur)]));
}

/** Parses a table whose header line starts with `# `. */
function tableOf(text: string, separator: string): Readonly<Record<string, string | undefined>>[] {
  const lines = text.split('\n');
  const head = lines.findIndex((line) => line.startsWith('# '));
  const names = (lines[head] ?? '').slice(2).split(separator);
  const rows = head < 0 ? [] : lines.slice(head + 1).filter((line) => line !== '');
  return rows.map((row) => {
    const cells = row.split(separator);
    return Object.fromEntries(names.map((name, at) => [name, cells[at]]));
  });
}

function sendLine(socket: string, line: string): Promise<string> {
  return new Promise((resolve, reject) => {
    let response = '';
    const connection = createConnection(socket, () => connection.write(`${line}\n`));
    connection.setEncoding('utf8').setTimeout(TIMEOUT_MS, () => {
      connection.destroy(new Error(`HAProxy did not respond within ${TIMEOUT_MS} ms`));
    });
    connection.on('data', (text: string) => {
      response += text;
    });
    connection.once('error', reject);
    connection.once('close', () => resolve(response));
  });
}
