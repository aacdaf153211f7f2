import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { isAbsolute } from 'node:path';
import { decodeText } from '@holdfast/formats';
import { codec, HoldfastError, hasPort, hostOfAddress, isNodeName, portOfAddress } from '@holdfast/model';
import type { LogLevel } from '@holdfast/ports';
import {
  DEFAULT_TIMING,
  DETECTION_TIMEOUT_MS,
  HEARTBEAT_INTERVAL_MS,
  type MemberTiming,
  SILENCE_TOLERANCE_MS,
  timingFor,
} from '@holdfast/protocol';
import type { ListenAddress } from '@holdfast/transport/http';

/** The default port of a cluster link. */
const DEFAULT_PORT = 7420;
/** The default metrics port, the same as ha_cluster_exporter's. */
const METRICS_PORT = 9664;
/** The default port for load balancer health checks, the same as Patroni's. */
const BALANCERS_PORT = 8008;
const DASHBOARD_PORT = 7430;
/** The configuration file of a packaged daemon. */
export const DEFAULT_CONFIGURATION_PATH = '/etc/holdfast/holdfast.json';
/** The state directory of a packaged daemon. */
export const DEFAULT_STATE_DIRECTORY = '/var/lib/holdfast';

/** One cluster network. Its index in `links` is the link number, which is the same on every node. */
export interface LinkSettings {
  /** `host:port` to listen on; the host is an IP address. */
  readonly listen: string;
  /** The `host:port` that other nodes connect to. @default `listen` */
  readonly advertise: string;
}

/** Settings for serving the dashboard over the network. */
export interface DashboardSettings {
  readonly listen: ListenAddress;
  /** The `host:port` at which browsers reach the dashboard. @default `listen` */
  readonly address: string;
  /** Paths of the PEM certificate chain and key; if null, the node generates its own certificate. */
  readonly certificate: { readonly certificate: string; readonly key: string } | null;
}

/** Switches for development and tests; absent in production. */
export interface DevelopmentSettings {
  /** Whether to enable POST /v1/development, which drops the frames of selected nodes. */
  readonly control: boolean;
  /** Value of HOLDFAST_DEV_NODE in every process that this daemon starts, by which fence_dev finds them. */
  readonly marker: string | null;
}

/** The settings of one host. All other settings are in the cluster configuration. */
export interface LocalConfiguration {
  readonly name: string;
  readonly stateDir: string;
  readonly socket: string;
  readonly links: readonly LinkSettings[];
  readonly logLevel: LogLevel;
  /** Path of the log file; null for standard output. */
  readonly logFile: string | null;
  /** OCF_ROOT: agents are in `ocfRoot`/resource.d/PROVIDER/TYPE. */
  readonly ocfRoot: string;
  /** Directories of Holdfast's own agents (PROVIDER/TYPE), searched before OCF_ROOT. */
  readonly agentDirs: readonly string[];
  /** Directories searched for fence agents, in order. */
  readonly fenceAgentDirs: readonly string[];
  /** Additional environment variables of all agents. */
  readonly agentEnvironment: Readonly<Record<string, string>>;
  /** Path of the watchdog device; null if there is none. */
  readonly watchdog: string | null;
  /** Time between heartbeats; see docs/reference/timing.md for the trade-off. */
  readonly heartbeatIntervalMs: number;
  /** How long a node must be silent on all links to be declared lost. At least 4 heartbeat intervals. */
  readonly detectionTimeoutMs: number;
  /** The tolerance of a cluster that this node founds. Default 5000, or 0 if `detectionTimeoutMs` is set. */
  readonly silenceToleranceMs: number;
  /** How long the daemon waits after a stop signal for resources to move away before it exits anyway. */
  readonly stopTimeoutMs: number;
  /** Listen address of the unauthenticated metrics endpoint; if null, only the control socket has metrics. */
  readonly metrics: ListenAddress | null;
  /** Listen address for load balancer health checks; null to disable them. */
  readonly balancers: ListenAddress | null;
  /** Settings of the dashboard (TLS, token authentication); null to disable it. */
  readonly dashboard: DashboardSettings | null;
  readonly development: DevelopmentSettings;
}

const DEFAULTS = {
  stateDir: DEFAULT_STATE_DIRECTORY,
  socket: '/run/holdfast/holdfast.sock',
  logLevel: 'info',
  ocfRoot: '/usr/lib/ocf',
  agentDirs: ['/usr/lib/holdfast/agents'],
  fenceAgentDirs: ['/usr/lib/holdfast/fence', '/usr/sbin', '/usr/local/sbin'],
  stopTimeoutMs: 60_000,
} as const;

/** Returns only the timing of a configuration, for sending it to other processes. */
export function timingOf({ heartbeatIntervalMs, detectionTimeoutMs }: MemberTiming): MemberTiming {
  return { heartbeatIntervalMs, detectionTimeoutMs };
}

const {
  accepts,
  anything,
  DecodeError,
  flag,
  lenient,
  list,
  nullable,
  oneOf,
  optional,
  record,
  scalar,
  text,
  where,
} = codec;

const nonEmpty = scalar<string>(
  'must be a non-empty string',
  (json) => typeof json === 'string' && json !== '',
);
const absolutePath = where(nonEmpty, isAbsolute, 'must be an absolute path');
const anyObject = record(anything);
const integer = ({ min, max }: { readonly min: number; readonly max: number }) =>
  scalar<number>(
    `must be an integer from ${min} to ${max}`,
    (json) => typeof json === 'number' && Number.isInteger(json) && json >= min && json <= max,
  );

/** Linux limits the path of a Unix socket to 107 bytes. */
const SOCKET_PATH_LIMIT = 107;

/** The settings in the file, once the defaults have been added. Those with several forms have their own readers. */
const FIELDS = {
  name: where(nonEmpty, isNodeName, 'must consist of 1 to 63 letters, digits, dots, dashes or underscores'),
  stateDir: absolutePath,
  socket: where(
    absolutePath,
    (path) => Buffer.byteLength(path) <= SOCKET_PATH_LIMIT,
    `is longer than ${SOCKET_PATH_LIMIT} bytes, the system's limit`,
  ),
  links: optional(anything),
  logLevel: oneOf<LogLevel>('debug', 'info', 'warn', 'error', 'fatal'),
  logFile: optional(absolutePath),
  ocfRoot: absolutePath,
  agentDirs: list(absolutePath),
  fenceAgentDirs: list(absolutePath),
  agentEnvironment: optional(record(text)),
  watchdog: optional(absolutePath),
  heartbeatIntervalMs: optional(integer(HEARTBEAT_INTERVAL_MS)),
  detectionTimeoutMs: optional(integer(DETECTION_TIMEOUT_MS)),
  silenceToleranceMs: optional(integer(SILENCE_TOLERANCE_MS)),
  stopTimeoutMs: integer({ min: 0, max: 3_600_000 }),
  metrics: optional(nonEmpty),
  balancers: optional(nonEmpty),
  dashboard: optional(anything),
  development: optional(lenient({ control: optional(flag), marker: optional(nullable(text)) })),
};
const DASHBOARD_FIELDS = {
  listen: nonEmpty,
  address: optional(nonEmpty),
  certificate: optional(absolutePath),
  key: optional(absolutePath),
};
/** The names of all settings in the file. */
export const SETTINGS: readonly string[] = Object.keys(FIELDS);
/** The variables by which agents find their resource, their state and the cluster's commands. */
const RESERVED_VARIABLE = /^(PATH|HA_RSCTMP|HA_SBIN_DIR|OCF_ROOT|OCF_RES\w+|HOLDFAST_\w+)$/;

/** Reads and validates the file. @throws HoldfastError LOCAL_CONFIG_INVALID, naming the setting */
export function loadLocalConfiguration(path: string): LocalConfiguration {
  let text: string;
  try {
    text = decodeText(readFileSync(path));
  } catch (error) {
    const code = error instanceof HoldfastError ? error.message : (error as NodeJS.ErrnoException).code;
    throw new HoldfastError('LOCAL_CONFIG_INVALID', { path, problem: `cannot read the file (${code})` });
  }
  return parseLocalConfiguration(text, path);
}

/** Parses a local configuration; `path` is used only in errors. @throws HoldfastError LOCAL_CONFIG_INVALID */
export function parseLocalConfiguration(text: string, path: string): LocalConfiguration {
  try {
    return readSettings(JSON.parse(text));
  } catch (error) {
    if (error instanceof SyntaxError)
      throw new HoldfastError('LOCAL_CONFIG_INVALID', { path, problem: `invalid JSON: ${error.message}` });
    if (!(error instanceof DecodeError)) throw error;
    const problem = error.path === '' ? error.problem : `"${error.path.slice(1)}" ${error.problem}`;
    throw new HoldfastError('LOCAL_CONFIG_INVALID', { path, problem });
  }
}

function readSettings(json: unknown): LocalConfiguration {
  if (!accepts(anyObject, json)) refuse('expected a JSON object');
  const file = lenient(FIELDS).decode({ name: '', ...DEFAULTS, ...givenSettings(json, FIELDS) }, 0);
  const { name, stateDir, socket, logLevel, ocfRoot, agentDirs, fenceAgentDirs, stopTimeoutMs } = file;
  return {
    name,
    stateDir,
    socket,
    links: readLinks(file.links),
    logLevel,
    logFile: file.logFile ?? null,
    ocfRoot,
    agentDirs,
    fenceAgentDirs,
    agentEnvironment: readAgentEnvironment(file.agentEnvironment),
    watchdog: file.watchdog ?? null,
    ...readTiming(file),
    stopTimeoutMs,
    metrics: file.metrics ? readListenAddress('metrics', file.metrics, METRICS_PORT) : null,
    balancers: file.balancers ? readListenAddress('balancers', file.balancers, BALANCERS_PORT) : null,
    dashboard: file.dashboard === undefined ? null : readDashboard(file.dashboard),
    development: { control: file.development?.control ?? false, marker: file.development?.marker ?? null },
  };
}

/** Refuses unknown settings, and drops those that are null, which stands for the default. */
function givenSettings(json: object, fields: object, place = ''): object {
  const known = Object.keys(fields);
  const unknown = Object.keys(json).find((key) => !known.includes(key));
  if (unknown !== undefined) refuse(`unknown setting "${unknown}"${place} (known: ${known.join(', ')})`);
  return Object.fromEntries(Object.entries(json).filter(([, value]) => value !== null));
}

type Timing = MemberTiming & { readonly silenceToleranceMs: number };

function readTiming(given: Partial<Timing>): Timing {
  const { heartbeatIntervalMs: usualMs, detectionTimeoutMs: defaultMs } = DEFAULT_TIMING;
  const { detectionTimeoutMs = defaultMs } = given;
  const fits = (intervalMs: number): boolean => detectionTimeoutMs >= 4 * intervalMs;
  // Keep the usual interval wherever it fits, because nodes of earlier versions with the same file use it.
  const fallbackMs = fits(usualMs) ? usualMs : timingFor(detectionTimeoutMs).heartbeatIntervalMs;
  const initialMs = given.detectionTimeoutMs === undefined ? SILENCE_TOLERANCE_MS.initial : 0;
  const { heartbeatIntervalMs = fallbackMs, silenceToleranceMs = initialMs } = given;
  if (!fits(heartbeatIntervalMs))
    refuse('"detectionTimeoutMs" must be at least 4 times "heartbeatIntervalMs"');
  return { heartbeatIntervalMs, detectionTimeoutMs, silenceToleranceMs };
}

function readAgentEnvironment(variables: Readonly<Record<string, string>> = {}): typeof variables {
  for (const [name, value] of Object.entries(variables)) {
    if (!/^[A-Za-z_]\w*$/.test(name) || value.includes('\0'))
      refuse(`"${name}" in "agentEnvironment" must be a variable name with a string as its value`);
    if (RESERVED_VARIABLE.test(name)) refuse(`"agentEnvironment" cannot set ${name}: the daemon sets it`);
  }
  return variables;
}

function readLinks(links: unknown): LinkSettings[] {
  if (!accepts(list(anything, 8), links) || links.length === 0)
    refuse('"links" must be a list of 1 to 8 links, each { "listen": "ADDRESS:PORT" }');
  return links.map((link, index) => {
    const { listen, advertise = listen } = accepts(anyObject, link) ? link : { listen: link };
    if (!accepts(text, listen)) refuse(`link ${index} requires "listen": "ADDRESS:PORT"`);
    if (!accepts(text, advertise)) refuse(`"advertise" of link ${index} must be "HOST:PORT"`);
    const full = withPort(listen);
    if (!isIP(hostOfAddress(full)))
      refuse(`"listen" of link ${index} must be an IP address, not a host name`);
    return { listen: full, advertise: withPort(advertise) };
  });
}

function readDashboard(value: unknown): DashboardSettings {
  const json = typeof value === 'string' ? { listen: value } : value;
  if (!accepts(anyObject, json)) refuse('"dashboard" must be "ADDRESS:PORT", or an object with "listen"');
  const dashboard = givenSettings(json, DASHBOARD_FIELDS, ' in "dashboard"');
  const own = lenient({ dashboard: lenient(DASHBOARD_FIELDS) }).decode({ dashboard }, 0).dashboard;
  const { certificate, key } = own;
  const listen = readListenAddress('dashboard', own.listen, DASHBOARD_PORT);
  if ((certificate === undefined) !== (key === undefined))
    refuse('"dashboard" requires both "certificate" and "key", or neither');
  const address = withPort(own.address ?? listen.host, listen.port);
  if (!isHostAndPort(address))
    refuse('"address" of "dashboard" must be "HOST:PORT", as it appears after https:// in the URL');
  return { listen, address, certificate: certificate && key ? { certificate, key } : null };
}

function readListenAddress(setting: string, address: string, defaultPort: number): ListenAddress {
  const full = withPort(address, defaultPort);
  const [host, port] = [hostOfAddress(full), portOfAddress(full)];
  if (isIP(host) && port > 0 && port < 65_536) return { host, port };
  return refuse(`"${setting}" must be "ADDRESS:PORT" with an IP address of this host`);
}

function refuse(problem: string): never {
  throw new DecodeError(problem);
}

function withPort(address: string, fallback = DEFAULT_PORT): string {
  if (isIP(address) === 6) return `[${address}]:${fallback}`;
  return hasPort(address) ? address : `${address}:${fallback}`;
}

/** Returns whether a value is exactly `host:port`, with an IPv6 address in brackets. */
export function isHostAndPort(value: unknown): value is string {
  return typeof value === 'string' && /^(?:\[[0-9a-f:.]+\]|[\w.-]{1,253}):\d{1,5}$/i.test(value);
}
