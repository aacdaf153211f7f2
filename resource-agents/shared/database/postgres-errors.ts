import type { CommandResult } from '@holdfast/agent-sdk';
import { identityOf, lastLine, type ServerContext } from './server-programs.ts';

/* A server words its errors in the language of `lc_messages`. Only their SQLSTATE is the same everywhere. */

/** Makes psql print the SQLSTATE of a failed statement. */
export const WITH_SQLSTATE = ['-v', 'VERBOSITY=verbose'];
/** Exit codes of psql. */
export const PSQL = { statementFailed: 1, connectionFailed: 2 };
/** libpq puts two spaces between the severity and the text of a server's message. */
const SERVER_MESSAGE = /: {2}\S/;
const CODED_MESSAGE = /^([^\n:]+: {2})([0-9A-Z]{5}): /gm;
const LOGIN_MS = 3000;

/**
 * Logs in, and prints the SQLSTATE of a refusal (PostgreSQL manual, "Frontend/Backend Protocol"). It prints nothing if
 * the server admits it or asks for a password. It needs a process of its own, because of peer authentication.
 */
const LOGIN_PROGRAM = `
const { uid, gid, address, user, database } = JSON.parse(process.argv[1]);
if (uid !== undefined) process.setgid(gid), process.setuid(uid);
const startup = Buffer.from('\\0\\0\\0\\0\\0\\x03\\0\\0' + ['user', user, 'database', database, '', ''].join('\\0'));
startup.writeInt32BE(startup.length);
const socket = require('node:net').connect(address);
socket.write(startup);
let rest = Buffer.alloc(0);
socket.on('data', (data) => {
  rest = Buffer.concat([rest, data]);
  for (; rest.length > 4 && rest.length > rest.readInt32BE(1); rest = rest.subarray(1 + rest.readInt32BE(1))) {
    const type = rest.toString('latin1', 0, 1);
    if (type === 'E') console.log(/\\0C(\\w{5})\\0/.exec(rest.toString('latin1'))[1]);
    if (type === 'Z') socket.end('X\\0\\0\\0\\x04');
    if (type === 'R' && rest.readInt32BE(5) !== 0) socket.destroy();
  }
});`;

/** Where and as whom psql has connected. */
export interface Login {
  /** The directory of the Unix socket, or a host. */
  readonly socket: string;
  readonly port: string;
  readonly user: string;
  readonly database: string;
}

/** Returns the last line of an error that psql has printed `WITH_SQLSTATE`. */
export function errorText({ stdout, stderr }: CommandResult): string {
  return lastLine({ stdout, stderr: stderr.replace(/^LOCATION: .*\n?/gm, '').replace(CODED_MESSAGE, '$1') });
}

/** Returns true if the server has answered a login with an error, so that no statement has run. */
export function isLoginRefused(result: CommandResult): boolean {
  const { code, stderr } = result;
  return code === PSQL.connectionFailed && SERVER_MESSAGE.test(stderr) && printedState(result) === undefined;
}

/** Returns the SQLSTATE for which psql has failed, if any. psql prints none for a login, which is repeated. */
export async function sqlStateOf(
  context: ServerContext,
  result: CommandResult,
  { socket, port, user, database }: Login,
): Promise<string | undefined> {
  if (!isLoginRefused(result)) return printedState(result);
  const address = /^[/@]/.test(socket)
    ? { path: `${socket.replace(/^@/, '\0')}/.s.PGSQL.${port}` }
    : { host: socket, port: Number(port) };
  const login = JSON.stringify({ ...(await identityOf(context)), address, user, database });
  const { stdout } = await context.run(process.execPath, ['-e', LOGIN_PROGRAM, login], {
    timeoutMs: LOGIN_MS,
  });
  return /^\w{5}$/m.exec(stdout)?.[0];
}

function printedState({ stderr }: CommandResult): string | undefined {
  return [...stderr.matchAll(CODED_MESSAGE)].at(-1)?.[2];
}
