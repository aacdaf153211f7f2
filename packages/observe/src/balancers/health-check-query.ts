/** Roles that a health check can require. */
export type RequiredRole =
  | 'running'
  | 'primary'
  | 'replica'
  | 'any'
  | 'synchronous'
  | 'primary-or-synchronous'
  | 'asynchronous';

/** Patroni's health check paths that do not name a role. */
const PROBES = ['liveness', 'readiness', 'patroni'] as const;

/** A load balancer's health check of this node, parsed. */
export interface HealthCheckQuery {
  /** A resource, clone or group. If absent: the only promotable resource, or, without role or probe, the node. */
  readonly resource?: string;
  /** If absent, the resource only has to be running on this node. */
  readonly role?: RequiredRole;
  readonly probe?: (typeof PROBES)[number];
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
  const maxLagBytes = parseSize(new URLSearchParams(query).get('lag'));
  if (maxLagBytes === null) return undefined;
  const limit = maxLagBytes === undefined ? {} : { maxLagBytes };
  if (first === undefined) return { role: 'primary', ...limit };
  const probe = PROBES.find((each) => each === (second ?? first));
  if (probe) return { probe, ...(second === undefined ? {} : { resource: first }), ...limit };
  if (second === undefined)
    return roleOf(first) ? { role: roleOf(first)!, ...limit } : { resource: first, ...limit };
  const role = roleOf(second);
  return role && { resource: first, role, ...limit };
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
