import { AgentError, type replication } from '@holdfast/agent-sdk';
import { ownAddress } from './addresses.ts';
import type { Context } from './flavor.ts';
import { ReservedSession } from './reserved-session.ts';
import type { ReplicationState } from './server-state.ts';
import { AnsweredError, Sql, TooManyConnectionsError } from './sql.ts';

/*
 * Commits that wait for a replica can keep out that very replica. A change of an account holds a lock that logins need,
 * clients that retry use up the connections, and a copy of the data waits for the commits in progress. The primary
 * ends such a deadlock by letting the commits complete after it has disconnected their clients, so that no client sees
 * a commit succeed that no replica has.
 */

/** What a replica runs on the primary before its rebuild. It waits for the commits in progress. */
export const ROTATE_LOG = 'flush binary logs';
/** A request for this lock already keeps every new statement from writing. */
const LOCK = 'flush local tables with read lock';
/** Milliseconds allowed for the lock to be requested. */
const REQUEST_MS = 3000;
/** Milliseconds for which writes are held back. They outlast the second in which commits do not wait. */
const HOLD_MS = 2000;
/** The same, if a replica must find a free connection meanwhile. It tries once in each of its monitors. */
const ADMISSION_MS = 6000;
const LOGIN_MS = 3000;
/** Short enough not to delay the failover of a server that really hangs. */
const GLANCE_MS = 500;
/** Keeps each write to the pipe well below its capacity. */
const KILLS_AT_ONCE = 1000;

interface Session {
  readonly id: string;
  readonly user: string;
  readonly command: string;
  readonly state: string;
  readonly statement: string;
}

function reservedSessions(context: Context) {
  return { locker: new ReservedSession(context, 'locker'), control: new ReservedSession(context, 'control') };
}

/** Opens the connections through which a primary ends a deadlock, unless they are open. */
export async function reserveSessions(context: Context): Promise<void> {
  if (context.parameters.synchronous === 'off') return closeReservedSessions(context);
  await Promise.all(Object.values(reservedSessions(context)).map((each) => each.keepOpen())).catch(
    (error: Error) => context.log('warn', error.message),
  );
}

export async function closeReservedSessions(context: Context): Promise<void> {
  await Promise.all(Object.values(reservedSessions(context)).map((each) => each.close()));
}

/** For a primary that does not answer the agent. Returns true if waiting commits were the cause, and have ended. */
export async function endLockout(context: Context): Promise<boolean> {
  const waiting = async () => {
    const sessions = await listSessions(reservedSessions(context).control, GLANCE_MS).catch(() => []);
    return sessions.filter(isAwaitingReplica).map(({ id }) => id);
  };
  const before = await waiting();
  if (before.length === 0) return false;
  // The server may merely have stood still for a moment.
  const isLocked = await new Sql(context).query('select count(*) as accounts from mysql.user', LOGIN_MS).then(
    () => false,
    (error) => !(error instanceof AnsweredError),
  );
  if (!isLocked || !(await waiting()).some((id) => before.includes(id))) return false;
  await abandonCommits(context, 'keep others from logging in');
  return true;
}

/** Ends the waiting commits if a replica is there, but cannot log in or copy the data because of them. */
export async function admitReplicas(
  context: Context,
  { waiting, acknowledging }: ReplicationState,
  reports: readonly replication.CopyReport[],
): Promise<void> {
  if (waiting === 0 || acknowledging > 0 || !hasCandidate(reports)) return;
  const isLockedOut = await new Sql(context, ownAddress(context)).query('select 1 as one', LOGIN_MS).then(
    () => false,
    (error) => error instanceof TooManyConnectionsError || !(error instanceof AnsweredError),
  );
  if (isLockedOut) return abandonCommits(context, 'keep the replicas from logging in', ADMISSION_MS);
  const isRotating = ({ user, statement }: Session) =>
    user === context.parameters.replication_user && statement === ROTATE_LOG;
  if ((await listSessions(reservedSessions(context).control)).some(isRotating))
    await abandonCommits(context, 'keep that replica from being rebuilt');
}

/**
 * Does the same for a primary that has no connection left for the agent either. Returns true if it has ended commits.
 */
export async function admitReplicasUnseen(
  context: Context,
  reports: readonly replication.CopyReport[],
): Promise<boolean> {
  if (!hasCandidate(reports)) return false;
  const sessions = await listSessions(reservedSessions(context).control).catch(() => []);
  const hasReplica = sessions.some(({ command }) => command.startsWith('Binlog Dump'));
  if (hasReplica || !sessions.some(isAwaitingReplica)) return false;
  await abandonCommits(context, 'have used up all connections', ADMISSION_MS);
  return true;
}

function hasCandidate(reports: readonly replication.CopyReport[]): boolean {
  return reports.some(({ role }) => role !== 'primary' && role !== 'stopped');
}

/**
 * Disconnects all clients, and lets their waiting commits complete.
 * @param harm what the commits do, for the log @throws AgentError
 */
export async function abandonCommits(context: Context, harm: string, holdMs = HOLD_MS): Promise<void> {
  context.log('warn', `closing all client connections, because commits that wait for a replica ${harm}`);
  const { locker, control } = reservedSessions(context);
  const { waitForReplicas } = context.flavor.statements;
  const [[self = ''] = []] = await control.rows('select connection_id()');
  const [[holder = ''] = []] = await locker.rows('select connection_id()');
  const isClient = (each: Session) => ![self, holder].includes(each.id) && mayCommit(context, each);
  const isRequested = (sessions: readonly Session[]) =>
    sessions.some(
      ({ id, statement, state }) => id === holder && statement === LOCK && /^Waiting for /.test(state),
    );
  let isHeld = true;
  // The client program runs all of this even if the agent is killed.
  const holding = locker
    .rows(
      `set session lock_wait_timeout=15; ${LOCK}; do sleep(${holdMs / 1000}); ${waitForReplicas(true)}; unlock tables`,
      REQUEST_MS + 2 * holdMs,
    )
    .catch(() => undefined)
    .finally(() => (isHeld = false));
  try {
    let sessions: Session[] = [];
    const isListed = async () => {
      sessions = await listSessions(control);
      return isRequested(sessions);
    };
    if (!(await context.waitUntil(isListed, REQUEST_MS))) throw new AgentError('cannot hold back new writes');
    const clients = sessions.filter(isClient);
    // MariaDB completes a whole group of commits when the session that waits for it is killed.
    await kill(
      control,
      clients.filter((each) => !isAwaitingReplica(each)),
    );
    await kill(control, clients.filter(isAwaitingReplica));
    const ids = new Set(clients.map(({ id }) => id));
    const isSafe =
      (await isListed()) && sessions.every(({ id, command }) => !ids.has(id) || command === 'Killed');
    if (isSafe && !context.flavor.canInterruptCommits)
      await control.rows(`${waitForReplicas(false)}; do sleep(1); ${waitForReplicas(true)}`);
    // Clients that return at once would take the free connections again, only to wait for the lock.
    await context.waitUntil(async () => {
      const blocked = (await listSessions(control)).filter(({ state }) =>
        /^Waiting for .* lock$/.test(state),
      );
      if (holdMs === ADMISSION_MS) await kill(control, blocked.filter(isClient));
      return !isHeld;
    });
  } finally {
    await holding;
  }
}

function isAwaitingReplica({ state }: Session): boolean {
  return state.startsWith('Waiting for semi-sync ACK');
}

function mayCommit({ parameters }: Context, { user, command, statement }: Session): boolean {
  if (['system user', parameters.replication_user].includes(user)) return false;
  return !/^(Binlog Dump|Daemon|clone)/.test(command) && !/^BACKUP STAGE \w+$/.test(statement);
}

/** A query of a table would need the lock on the accounts. */
async function listSessions(session: ReservedSession, timeoutMs?: number): Promise<Session[]> {
  return (await session.rows('show processlist', timeoutMs)).map(
    ([id = '', user = '', , , command = '', , state = '', statement = '']) => ({
      id,
      user,
      command,
      state,
      statement,
    }),
  );
}

async function kill(session: ReservedSession, sessions: readonly Session[]): Promise<void> {
  const statements = sessions.map(({ id }) => `kill ${BigInt(id)}`);
  while (statements.length > 0) await session.rows(statements.splice(0, KILLS_AT_ONCE).join(';\n'));
}
