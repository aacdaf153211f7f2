import type { PoolServerState, PoolState } from './pool-state-types.ts';

/** Prefix that identifies the compact encoding. */
export const COMPACT_PREFIX = '2;';

const STATES = ['up', 'down', 'off', 'sorry'] as const;
/** Limits on the number and length of distinct failure reasons. Servers usually fail for the same few reasons. */
const MAX_PROBLEMS = 100;
const MAX_PROBLEM_LENGTH = 60;

/**
 * Encodes a pool state in about 40 bytes per server: `2;SERVICE;BACKEND;REASONS;SERVERS`, with `|` between list
 * entries. A server is `NAME,PLACE,WEIGHT,STATE,SINCE,CONNECTIONS,REASON`. The name is empty if it equals the endpoint
 * (PLACE), the time is in base 36, and state and reason are indexes.
 */
export function encodeCompactPoolState({ service, backend = '', servers }: PoolState): string {
  const allProblems = servers.flatMap(({ problem }) => (problem === undefined ? [] : shortened(problem)));
  const problems = [...new Set(allProblems)].slice(0, MAX_PROBLEMS);
  const rows = servers.map(({ name, place, weight, state, sinceMs, connections = '', problem }) => {
    const reason = problem === undefined ? '' : problems.indexOf(shortened(problem));
    const shownName = name === place ? '' : escaped(name);
    const since = sinceMs.toString(36);
    return [shownName, escaped(place), weight, STATES.indexOf(state), since, connections, reason].join();
  });
  const parts = [escaped(service), escaped(backend), problems.map(escaped).join('|'), rows.join('|')];
  return `${COMPACT_PREFIX}${parts.join(';')}`;
}

/** Parses the compact pool state. @throws Error if the string is truncated or has invalid escapes */
export function decodeCompactPoolState(text: string): PoolState {
  const [, service, backend = '', problems = '', rows] = text.split(';');
  if (service === undefined || rows === undefined) throw new Error('the pool state is truncated');
  const reasons = problems.split('|').map(decodeURIComponent);
  const servers = rows === '' ? [] : rows.split('|').map((row) => serverOf(row.split(','), reasons));
  return {
    service: decodeURIComponent(service),
    ...(backend === '' ? {} : { backend: decodeURIComponent(backend) }),
    servers,
  };
}

function serverOf(fields: readonly string[], reasons: readonly string[]): PoolServerState {
  const [name = '', place = '', weight, state, since = '', connections = '', reason = ''] = fields;
  const problem = reason === '' ? undefined : (reasons[Number(reason)] ?? 'reason not reported');
  const known = STATES[Number(state)];
  if (known === undefined) throw new Error('invalid server state');
  return {
    name: decodeURIComponent(name || place),
    place: decodeURIComponent(place),
    weight: Number(weight),
    state: known,
    sinceMs: Number.parseInt(since, 36),
    ...(connections === '' ? {} : { connections: Number(connections) }),
    ...(problem === undefined ? {} : { problem }),
  };
}

function shortened(problem: string): string {
  return problem.slice(0, MAX_PROBLEM_LENGTH);
}

/** Percent-encodes everything except letters, digits and the punctuation used in addresses. */
function escaped(text: string): string {
  return text.toWellFormed().replace(/[^\w.:[\]/@+-]/gu, encodeURIComponent);
}
