/** Roles that a balancer may ask for. */
export type AskedRole =
  | 'running'
  | 'primary'
  | 'replica'
  | 'any'
  | 'synchronous'
  | 'primary-or-synchronous'
  | 'asynchronous';

/** Patroni's paths that ask for no role. */
const PROBES = ['liveness', 'readiness', 'patroni'] as const;

/** Question of a balancer about this machine. */
export interface ServiceQuestion {
  /** Name of a resource, a clone or a group. Absent: the one that has the role in question, or the machine itself. */
  readonly resource?: string;
  /** Absent: whether it runs here at all. */
  readonly role?: AskedRole;
  readonly probe?: (typeof PROBES)[number];
  /** A replica that is further behind is none. Bytes. */
  readonly mostLagBytes?: number;
}

/** Words for a role, as in the paths of Patroni's health checks, which configurations of HAProxy already have. */
const ROLES: Readonly<Record<string, AskedRole>> = {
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
 * Reads `/primary`, `/db/replica?lag=16MB`, `/web`, or the same without the first slash. Undefined: it is no question
 * that this member can answer. A resource that is named like a role needs its own role behind it.
 */
export function readQuestion(text: string): ServiceQuestion | undefined {
  const [path = '', query = ''] = text.trim().split('?', 2);
  const words = path
    .split('/')
    .filter((word) => word !== '')
    .map(decoded);
  if (words.length > 2 || words.includes(undefined)) return undefined;
  const [first, second] = words as string[];
  const mostLagBytes = readSize(new URLSearchParams(query).get('lag'));
  if (mostLagBytes === null) return undefined;
  const limit = mostLagBytes === undefined ? {} : { mostLagBytes };
  if (first === undefined) return { role: 'primary', ...limit };
  const probe = PROBES.find((each) => each === (second ?? first));
  if (probe) return { probe, ...(second === undefined ? {} : { resource: first }), ...limit };
  if (second === undefined)
    return roleOf(first) ? { role: roleOf(first)!, ...limit } : { resource: first, ...limit };
  const role = roleOf(second);
  return role && { resource: first, role, ...limit };
}

function roleOf(word: string): AskedRole | undefined {
  const key = word.toLowerCase();
  return Object.hasOwn(ROLES, key) ? ROLES[key] : undefined;
}

function decoded(word: string): string | undefined {
  try {
    return decodeURIComponent(word);
  } catch {
    return undefined;
  }
}

/** Bytes, or a number with kB, MB, GB or TB, as Patroni takes them. Null: it is no size. */
function readSize(text: string | null): number | undefined | null {
  if (text === null) return undefined;
  const [, number, unit] = /^(\d+)\s*([a-z]*)$/i.exec(text.trim()) ?? [];
  const factor = SIZES[unit?.toLowerCase() ?? '-'];
  return number === undefined || factor === undefined ? null : Number(number) * factor;
}
