export type RequiredRole =
  'running' | 'primary' | 'replica' | 'any' | 'synchronous' | 'primary-or-synchronous' | 'asynchronous';

/** Paths of Patroni's API that have no equivalent, with the reason. */
const UNSUPPORTED_PATHS: Readonly<Record<string, string>> = {
  'standby-leader': 'Holdfast has no standby clusters',
  standby_leader: 'Holdfast has no standby clusters',
  cluster: 'use holdfast status --json',
  config: 'use holdfast configure show',
  history: 'use holdfast history',
  metrics: 'metrics are served on a port of their own',
};

/** Patroni's paths for quorum commit. Holdfast does not distinguish quorum replicas from synchronous ones. */
const QUORUM_ROLES: Readonly<Record<string, RequiredRole>> = {
  quorum: 'synchronous',
  'read-only-quorum': 'primary-or-synchronous',
};

/** Patroni's paths that refer to a resource instead, if one has that name. */
const PROBES: readonly string[] = [
  'liveness',
  'readiness',
  'patroni',
  ...Object.keys(QUORUM_ROLES),
  ...Object.keys(UNSUPPORTED_PATHS),
];

/** Matches Patroni's query parameters that narrow a check by something that Holdfast does not evaluate. */
const UNSUPPORTED_FILTER = /^(tag_|replication_state$)/;

/** A load balancer's health check of this node, parsed. */
export interface HealthCheckQuery {
  /** A resource, clone or group. If absent: the only promotable resource, or, without role or probe, the node. */
  readonly resource?: string;
  /** If absent, the resource only has to be running on this node. */
  readonly role?: RequiredRole;
  /** One of `PROBES`. */
  readonly probe?: string;
  /** Why the query cannot be answered, if it uses a feature of Patroni that Holdfast lacks. */
  readonly unsupported?: string;
  /** Replication lag above which a replica fails the check. */
  readonly maxLagBytes?: number;
}

/** Role names in request paths. They include Patroni's, which existing HAProxy configurations use. */
const ROLES: Readonly<Record<string, RequiredRole>> = {
  primary: 'primary',
  master: 'primary',
  leader: 'primary',
  promoted: 'primary',
  'read-write': 'primary',
  replica: 'replica',
  unpromoted: 'replica',
  'read-only': 'any',
  synchronous: 'synchronous',
  sync: 'synchronous',
  'read-only-sync': 'primary-or-synchronous',
  asynchronous: 'asynchronous',
  async: 'asynchronous',
  health: 'running',
  running: 'running',
};

const SIZES: Readonly<Record<string, number>> = {
  '': 1,
  b: 1,
  kb: 1024,
  mb: 1024 ** 2,
  gb: 1024 ** 3,
  tb: 1024 ** 4,
};

/**
 * Parses `/primary`, `/db/replica?lag=16MB` or `/web`; the leading slash is optional. Returns undefined if the path is
 * invalid. A resource that is named like a role must be followed by an explicit role.
 */
export function parseHealthCheck(text: string): HealthCheckQuery | undefined {
  const [path = '', query = ''] = text.trim().split('?', 2);
  const segments = path
    .split('/')
    .filter((segment) => segment !== '')
    .map(decoded);
  if (segments.length > 2 || segments.includes(undefined)) return undefined;
  const [first, second] = segments as string[];
  const parameters = new URLSearchParams(query);
  const maxLagBytes = parseSize(parameters.get('lag'));
  const parsed = parsePath(first, second);
  if (maxLagBytes === null || parsed === undefined) return undefined;
  // Ignoring a filter would pass nodes that Patroni fails. Patroni itself ignores them in checks for the primary.
  const isFiltered = parsed.role !== undefined && parsed.role !== 'primary';
  const filter = isFiltered && [...parameters.keys()].some((name) => UNSUPPORTED_FILTER.test(name));
  return {
    ...parsed,
    ...(maxLagBytes === undefined ? {} : { maxLagBytes }),
    ...(filter ? { unsupported: "Patroni's filters tag_* and replication_state are not supported" } : {}),
  };
}

function parsePath(first: string | undefined, second: string | undefined): HealthCheckQuery | undefined {
  if (first === undefined) return { role: 'primary' };
  const last = second ?? first;
  const resource = second === undefined ? {} : { resource: first };
  if (PROBES.includes(last)) return { ...resource, ...parseProbe(last) };
  const role = roleOf(last);
  if (role) return { ...resource, role };
  return second === undefined ? { resource: first } : undefined;
}

function parseProbe(probe: string): HealthCheckQuery {
  const role = QUORUM_ROLES[probe];
  if (role) return { probe, role };
  const reason = UNSUPPORTED_PATHS[probe];
  return reason ? { probe, unsupported: `Patroni's /${probe} is not supported: ${reason}` } : { probe };
}

function roleOf(segment: string): RequiredRole | undefined {
  const key = segment.toLowerCase();
  return Object.hasOwn(ROLES, key) ? ROLES[key] : undefined;
}

function decoded(segment: string): string | undefined {
  try {
    return decodeURIComponent(segment);
  } catch {
    return undefined;
  }
}

/** Parses bytes with an optional unit (kB, MB, GB, TB), as Patroni does. Returns null if invalid. */
function parseSize(text: string | null): number | undefined | null {
  if (text === null) return undefined;
  const [, number, unit] = /^(\d+)\s*([a-z]*)$/i.exec(text.trim()) ?? [];
  const factor = SIZES[unit?.toLowerCase() ?? '-'];
  return number === undefined || factor === undefined ? null : Number(number) * factor;
}
