import { ipVersion, parseDurationMs, shortestIpv6 } from '@holdfast/model';
import { formatEndpoint, type PoolServer, readServer } from './pool-server.ts';
import { poolStateToText } from './pool-state.ts';

/** Returns the value of a parameter of `ocf:holdfast:pool`, or undefined if it is not set. */
export type PoolParameter = (name: string) => string | undefined;

/** Minimum and maximum values of the integer parameters of a pool. */
export const POOL_COUNTS = {
  rise: { min: 1, max: 100 },
  fall: { min: 1, max: 100 },
  minimum_weight: { min: 0, max: 100_000 },
  sync_id: { min: 0, max: 255 },
} as const;

/** The pool state is passed as one command argument. Linux allows 128 KiB, and failure reasons need part of that. */
const MAX_STATE_LENGTH = 110_000;
/** An arbitrary timestamp for estimating the state's size. Its encoding is as long as that of the current time. */
const SAMPLE_TIME_MS = 1_700_000_000_000;

/** Parses ports separated by commas or spaces. Returns undefined if there are none or one is invalid. */
export function readPoolPorts(text: string): number[] | undefined {
  const ports = splitListItems(text);
  const isPort = (each: string) => /^\d{1,5}$/.test(each) && Number(each) > 0 && Number(each) < 65_536;
  return ports.length > 0 && ports.every(isPort) ? [...new Set(ports.map(Number))] : undefined;
}

/** Splits a list that is separated by commas or whitespace. */
export function splitListItems(list: string): string[] {
  return list.split(/[\s,]+/).filter((each) => each !== '');
}

/** Returns whether an HTTP status is in a list such as `200-299 401`. */
export function isGoodStatus(statuses: string, status: number): boolean {
  return splitListItems(statuses).some((range) => {
    const [from = '', to = from] = range.split('-');
    return status >= Number(from) && status <= Number(to);
  });
}

/** Returns why the agent cannot start a pool with these parameters on any node, or undefined if it can. */
export function fatalPoolProblem(parameter: PoolParameter): string | undefined {
  const ip = parameter('ip') ?? '';
  const port = parameter('port') ?? '';
  const servers = splitListItems(parameter('servers') ?? '');
  const sorry = parameter('sorry_server');
  return (
    addressProblem(ip) ??
    portProblem(port) ??
    backendProblem(parameter) ??
    firstOf(servers, (each) => serverProblem('servers', each, ip)) ??
    (sorry === undefined ? undefined : serverProblem('sorry_server', sorry.trim(), ip)) ??
    serverCountProblem(servers) ??
    firstOf(['cookie', 'scheduler', 'sync_interface'], (name) => unsafeNameProblem(name, parameter(name)))
  );
}

/**
 * Returns the first problem with the parameters of a pool, or undefined. In addition to what the agent rejects, this
 * catches settings that are clearly mistakes, such as a health check that no server can pass.
 */
export function poolProblem(parameter: PoolParameter): string | undefined {
  return (
    fatalPoolProblem(parameter) ??
    duplicateServerProblem(parameter) ??
    healthCheckProblem(parameter) ??
    firstOf(Object.entries(POOL_COUNTS), ([name, { min, max }]) => {
      const text = parameter(name)?.trim() ?? `${min}`;
      const isValid = /^\+?\d+$/.test(text) && Number(text) >= min && Number(text) <= max;
      return isValid ? undefined : `parameter ${name}: "${text}" is not an integer from ${min} to ${max}`;
    })
  );
}

/** Returns an error message if the virtual IP is set but is not a valid IP address. */
export function addressProblem(ip: string | undefined): string | undefined {
  const isValid = ip === undefined || ipVersion(ip) !== 0;
  return isValid ? undefined : `parameter ip: "${ip}" is not an IP address`;
}

function portProblem(port: string): string | undefined {
  const isValid = readPoolPorts(port) !== undefined;
  return isValid ? undefined : `parameter port: "${port}" is not a port or a comma-separated list of ports`;
}

function firstOf<T>(all: readonly T[], problemOf: (each: T) => string | undefined): string | undefined {
  for (const each of all) {
    const problem = problemOf(each);
    if (problem !== undefined) return problem;
  }
  return undefined;
}

function serverProblem(name: string, text: string, ip: string): string | undefined {
  const server = readServer(text);
  if (typeof server === 'string') return `parameter ${name}: ${server}`;
  if (ipVersion(server.address) === ipVersion(ip)) return undefined;
  return `parameter ${name}: "${text}" and ${ip} use different IP versions`;
}

/** Rejects a server list whose state would be too large to report to the cluster. */
function serverCountProblem(texts: readonly string[]): string | undefined {
  const servers = texts.map((each) => readServer(each) as PoolServer);
  const sampleStates = servers.map((server) => ({
    name: server.name,
    place: formatEndpoint(server),
    weight: server.weight,
    state: 'down' as const,
    sinceMs: SAMPLE_TIME_MS,
    connections: 10_000,
    problem: '',
  }));
  const { length } = poolStateToText({ service: '', servers: sampleStates });
  if (length <= MAX_STATE_LENGTH) return undefined;
  const most = Math.floor((servers.length * MAX_STATE_LENGTH) / length / 100) * 100;
  return `parameter servers: too many servers (${servers.length}); a pool can hold about ${most} such entries`;
}

/** Rejects options that the backend does not support and would otherwise silently handle differently. */
function backendProblem(parameter: PoolParameter): string | undefined {
  const [backend = 'nftables', method, cookie] = ['backend', 'method', 'cookie'].map(parameter);
  const unsupported = (what: string, instead: string) =>
    `${what} cannot be used with backend=${backend}: ${instead}`;
  if (backend === 'nftables' && method === 'least-connections')
    return unsupported('method=least-connections', 'use haproxy or ipvs');
  if (backend === 'haproxy' && method === 'flow-hash')
    return unsupported('method=flow-hash', 'use source-hash');
  if (backend === 'haproxy' && parameter('protocol') === 'udp')
    return unsupported('protocol=udp', 'use nftables or ipvs');
  if (backend !== 'haproxy' && cookie !== undefined)
    return unsupported('parameter cookie', 'use haproxy, or the parameter sticky');
  if (backend !== 'haproxy' && parameter('mode') === 'http') return unsupported('mode=http', 'use haproxy');
  if (cookie !== undefined && parameter('mode') === 'tcp')
    return 'parameter cookie requires mode=http: cookies are not read in mode=tcp';
  return undefined;
}

/** Validates a name that is inserted into a configuration file or a command line. */
function unsafeNameProblem(name: string, text: string | undefined): string | undefined {
  if (text === undefined || (/^[\w.:@-]+$/.test(text) && !text.startsWith('-'))) return undefined;
  return `parameter ${name}: "${text}" must be a single word of letters and digits`;
}

function duplicateServerProblem(parameter: PoolParameter): string | undefined {
  const ports = readPoolPorts(parameter('port') ?? '') ?? [];
  const found = new Set<string>();
  return firstOf(splitListItems(parameter('servers') ?? ''), (text) => {
    const server = readServer(text) as PoolServer;
    const address = shortestIpv6(server.address) ?? server.address;
    const place = formatEndpoint({ port: ports.join(','), ...server, address });
    if (found.has(place))
      return `parameter servers: ${place} is listed twice; append *2 to give a server double weight`;
    found.add(place);
    return undefined;
  });
}

function healthCheckProblem(parameter: PoolParameter): string | undefined {
  const [check = '', checkRequest = '/', statuses = '200'] = ['check', 'check_ask', 'check_status'].map(
    parameter,
  );
  // No check suits every UDP service, and without one a dead server counts as healthy.
  if (check === '' && parameter('protocol') === 'udp')
    return 'protocol=udp requires the parameter check: use dns, command or tcp, or none to treat every server as healthy';
  if (check === 'command' && checkRequest === '/')
    return 'check=command requires a command in the parameter check_ask';
  if (check === 'dns' && checkRequest.startsWith('/'))
    return 'check=dns requires a name to query in the parameter check_ask';
  const isRange = (each: string) =>
    /^\d{3}(-\d{3})?$/.test(each) && isGoodStatus(each, Number(each.slice(0, 3)));
  if (!splitListItems(statuses).every(isRange) || splitListItems(statuses).length === 0)
    return `parameter check_status: "${statuses}" is not a list of HTTP status codes (such as 200-299 401)`;
  return firstOf(['check_interval', 'check_timeout', 'sticky'], (name) => {
    const text = parameter(name) ?? '1s';
    // `sticky=0` deliberately disables stickiness, whereas `0.5h` is truncated to 0 by accident.
    const isIntentionalZero = name === 'sticky' && !/[1-9]/.test(text);
    return parseDurationMs(text) === 0 && !isIntentionalZero
      ? `parameter ${name}: "${text}" is treated as 0; use an integer with a unit, such as 500ms or 30min`
      : undefined;
  });
}
