import { readFileSync } from 'node:fs';
import { isIP } from 'node:net';
import { isAbsolute } from 'node:path';
import { decodeText } from '@holdfast/formats';
import {
  DEFAULT_TIMING,
  DETECTION_TIMEOUT_MS,
  HEARTBEAT_INTERVAL_MS,
  HoldfastError,
  hasPort,
  isMemberName,
  SILENCE_TOLERANCE_MS,
  timingFor,
} from '@holdfast/model';
import type { LogLevel } from '@holdfast/ports';
import type { MemberTiming } from '@holdfast/protocol';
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

const LEVELS: readonly string[] = ['debug', 'info', 'warn', 'error', 'fatal'];
/** The names of all settings in the file. */
export const SETTINGS: readonly string[] = [
  'name',
  'stateDir',
  'socket',
  'links',
  'logLevel',
  'logFile',
  'ocfRoot',
  'agentDirs',
  'fenceAgentDirs',
  'agentEnvironment',
  'watchdog',
  'heartbeatIntervalMs',
  'detectionTimeoutMs',
  'silenceToleranceMs',
  'stopTimeoutMs',
  'metrics',
  'balancers',
  'dashboard',
  'development',
];
const DASHBOARD_SETTINGS: readonly string[] = ['listen', 'address', 'certificate', 'key'];
/** The variables by which agents find their resource, their state and the cluster's commands. */
const RESERVED_VARIABLE = /^(PATH|HA_RSCTMP|HA_SBIN_DIR|OCF_ROOT|OCF_RES\w+|HOLDFAST_\w+)$/;
/** Linux limits the path of a Unix socket to 107 bytes. */
const SOCKET_PATH_LIMIT = 107;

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
  const fields = new FieldReader(parseObject(text, path), path);
  for (const key of fields.keys()) {
    if (!SETTINGS.includes(key)) fields.refuse(`unknown setting "${key}" (known: ${SETTINGS.join(', ')})`);
  }
  const name = fields.text('name');
  if (!isMemberName(name)) {
    fields.refuse('"name" must consist of 1 to 63 letters, digits, dots, dashes or underscores');
  }
  const timing = readTiming(fields);
  const logLevel = fields.text('logLevel', DEFAULTS.logLevel);
  if (!LEVELS.includes(logLevel)) fields.refuse(`"logLevel" must be one of ${LEVELS.join(', ')}`);
  const socket = fields.path('socket', DEFAULTS.socket);
  if (Buffer.byteLength(socket) > SOCKET_PATH_LIMIT) {
    fields.refuse(`"socket" is longer than ${SOCKET_PATH_LIMIT} bytes, the system's limit`);
  }
  return {
    name,
    stateDir: fields.path('stateDir', DEFAULTS.stateDir),
    socket,
    links: readLinks(fields),
    logLevel: logLevel as LogLevel,
    logFile: fields.has('logFile') ? fields.path('logFile') : null,
    ocfRoot: fields.path('ocfRoot', DEFAULTS.ocfRoot),
    agentDirs: fields.paths('agentDirs', DEFAULTS.agentDirs),
    fenceAgentDirs: fields.paths('fenceAgentDirs', DEFAULTS.fenceAgentDirs),
    agentEnvironment: readAgentEnvironment(fields),
    watchdog: fields.has('watchdog') ? fields.path('watchdog') : null,
    ...timing,
    stopTimeoutMs: fields.count('stopTimeoutMs', DEFAULTS.stopTimeoutMs, 0, 3_600_000),
    metrics: fields.has('metrics') ? readListenAddress(fields, 'metrics', METRICS_PORT) : null,
    balancers: fields.has('balancers') ? readListenAddress(fields, 'balancers', BALANCERS_PORT) : null,
    dashboard: fields.has('dashboard') ? readDashboard(fields) : null,
    development: readDevelopment(fields),
  };
}

function readTiming(fields: FieldReader): MemberTiming & { silenceToleranceMs: number } {
  const count = (key: string, fallback: number, range: { readonly min: number; readonly max: number }) =>
    fields.count(key, fallback, range.min, range.max);
  const { heartbeatIntervalMs: usualMs, detectionTimeoutMs: defaultMs } = DEFAULT_TIMING;
  const detectionTimeoutMs = count('detectionTimeoutMs', defaultMs, DETECTION_TIMEOUT_MS);
  const fits = (intervalMs: number): boolean => detectionTimeoutMs >= 4 * intervalMs;
  // Keep the usual interval wherever it fits, because nodes of earlier versions with the same file use it.
  const fallbackMs = fits(usualMs) ? usualMs : timingFor(detectionTimeoutMs).heartbeatIntervalMs;
  const heartbeatIntervalMs = count('heartbeatIntervalMs', fallbackMs, HEARTBEAT_INTERVAL_MS);
  if (!fits(heartbeatIntervalMs))
    fields.refuse('"detectionTimeoutMs" must be at least 4 times "heartbeatIntervalMs"');
  const isExplicit = count('detectionTimeoutMs', 0, { ...DETECTION_TIMEOUT_MS, min: 0 }) > 0;
  const initialMs = isExplicit ? 0 : SILENCE_TOLERANCE_MS.initial;
  const silenceToleranceMs = count('silenceToleranceMs', initialMs, SILENCE_TOLERANCE_MS);
  return { heartbeatIntervalMs, detectionTimeoutMs, silenceToleranceMs };
}

function readAgentEnvironment(fields: FieldReader): Record<string, string> {
  const variables = fields.value('agentEnvironment') ?? {};
  if (!isRecord(variables)) fields.refuse('"agentEnvironment" must be an object: { "NAME": "VALUE" }');
  for (const [name, value] of Object.entries(variables)) {
    if (!/^[A-Za-z_]\w*$/.test(name) || typeof value !== 'string' || value.includes('\0'))
      fields.refuse(`"${name}" in "agentEnvironment" must be a variable name with a string as its value`);
    if (RESERVED_VARIABLE.test(name))
      fields.refuse(`"agentEnvironment" cannot set ${name}: the daemon sets it`);
  }
  return variables as Record<string, string>;
}

function readLinks(fields: FieldReader): LinkSettings[] {
  const links = fields.value('links');
  if (!Array.isArray(links) || links.length === 0 || links.length > 8) {
    fields.refuse('"links" must be a list of 1 to 8 links, each { "listen": "ADDRESS:PORT" }');
  }
  return links.map((link: unknown, index) => {
    const record: Readonly<Record<string, unknown>> =
      typeof link === 'string' ? { listen: link } : isRecord(link) ? link : {};
    const { listen, advertise = listen } = record;
    if (typeof listen !== 'string') fields.refuse(`link ${index} requires "listen": "ADDRESS:PORT"`);
    if (typeof advertise !== 'string') fields.refuse(`"advertise" of link ${index} must be "HOST:PORT"`);
    const full = withPort(listen);
    if (!isIP(hostOf(full)))
      fields.refuse(`"listen" of link ${index} must be an IP address, not a host name`);
    return { listen: full, advertise: withPort(advertise) };
  });
}

function readDashboard(fields: FieldReader): DashboardSettings {
  const value = fields.value('dashboard');
  const record = typeof value === 'string' ? { listen: value } : value;
  if (!isRecord(record)) fields.refuse('"dashboard" must be "ADDRESS:PORT", or an object with "listen"');
  const own = fields.inside(record);
  const unknown = own.keys().find((key) => !DASHBOARD_SETTINGS.includes(key));
  if (unknown !== undefined)
    fields.refuse(`unknown setting "${unknown}" in "dashboard" (known: ${DASHBOARD_SETTINGS.join(', ')})`);
  const listen = readListenAddress(own, 'listen', DASHBOARD_PORT, 'dashboard');
  const at = `${isIP(listen.host) === 6 ? `[${listen.host}]` : listen.host}:${listen.port}`;
  if (own.has('certificate') !== own.has('key'))
    fields.refuse('"dashboard" requires both "certificate" and "key", or neither');
  const address = own.has('address') ? withPort(own.text('address'), listen.port) : at;
  if (!isHostAndPort(address))
    fields.refuse('"address" of "dashboard" must be "HOST:PORT", as it appears after https:// in the URL');
  return {
    listen,
    address,
    certificate: own.has('key') ? { certificate: own.path('certificate'), key: own.path('key') } : null,
  };
}

function readListenAddress(
  fields: FieldReader,
  key: string,
  defaultPort: number,
  named = key,
): ListenAddress {
  const full = withPort(fields.text(key), defaultPort);
  const host = hostOf(full);
  const port = Number(full.slice(full.lastIndexOf(':') + 1));
  if (isIP(host) && port > 0 && port < 65_536) return { host, port };
  return fields.refuse(`"${named}" must be "ADDRESS:PORT" with an IP address of this host`);
}

function readDevelopment(fields: FieldReader): DevelopmentSettings {
  if (!fields.has('development')) return { control: false, marker: null };
  const value = fields.value('development');
  if (!isRecord(value)) fields.refuse('"development" must be an object');
  const { control = false, marker = null } = value;
  if (typeof control !== 'boolean') fields.refuse('"development.control" must be true or false');
  if (marker !== null && typeof marker !== 'string') fields.refuse('"development.marker" must be a string');
  return { control, marker };
}

function withPort(address: string, fallback = DEFAULT_PORT): string {
  if (isIP(address) === 6) return `[${address}]:${fallback}`;
  return hasPort(address) ? address : `${address}:${fallback}`;
}

/** Returns the host part of `host:port`, without the brackets of an IPv6 address. */
export function hostOf(address: string): string {
  return address.slice(0, address.lastIndexOf(':')).replace(/^\[|\]$/g, '');
}

/** Returns whether a value is exactly `host:port`, with an IPv6 address in brackets. */
export function isHostAndPort(value: unknown): value is string {
  return typeof value === 'string' && /^(?:\[[0-9a-f:.]+\]|[\w.-]{1,253}):\d{1,5}$/i.test(value);
}

function isRecord(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

function parseObject(text: string, path: string): Readonly<Record<string, unknown>> {
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    throw new HoldfastError('LOCAL_CONFIG_INVALID', {
      path,
      problem: `invalid JSON: ${(error as Error).message}`,
    });
  }
  if (!isRecord(value))
    throw new HoldfastError('LOCAL_CONFIG_INVALID', { path, problem: 'expected a JSON object' });
  return value;
}

class FieldReader {
  readonly #record: Readonly<Record<string, unknown>>;
  readonly #path: string;

  constructor(record: Readonly<Record<string, unknown>>, path: string) {
    this.#record = record;
    this.#path = path;
  }

  inside(record: Readonly<Record<string, unknown>>): FieldReader {
    return new FieldReader(record, this.#path);
  }

  keys(): string[] {
    return Object.keys(this.#record);
  }

  has(key: string): boolean {
    return this.#record[key] !== undefined && this.#record[key] !== null;
  }

  value(key: string): unknown {
    return this.#record[key];
  }

  refuse(problem: string): never {
    throw new HoldfastError('LOCAL_CONFIG_INVALID', { path: this.#path, problem });
  }

  text(key: string, fallback?: string): string {
    const value = this.#record[key] ?? fallback;
    if (typeof value !== 'string' || value === '') this.refuse(`"${key}" must be a non-empty string`);
    return value;
  }

  path(key: string, fallback?: string): string {
    const value = this.text(key, fallback);
    if (!isAbsolute(value)) this.refuse(`"${key}" must be an absolute path`);
    return value;
  }

  paths(key: string, fallback: readonly string[]): readonly string[] {
    const value = this.#record[key] ?? fallback;
    if (!Array.isArray(value) || !value.every((item) => typeof item === 'string' && isAbsolute(item))) {
      this.refuse(`"${key}" must be a list of absolute paths`);
    }
    return value as readonly string[];
  }

  count(key: string, fallback: number, least: number, most: number): number {
    const value = this.#record[key] ?? fallback;
    if (typeof value !== 'number' || !Number.isInteger(value) || value < least || value > most) {
      this.refuse(`"${key}" must be an integer from ${least} to ${most}`);
    }
    return value;
  }
}
