import { decodeKeyValues, encodeKeyValues } from './key-value-encoding.ts';

/** One member in the configuration of a replica set, as the reporting server sees it. */
export interface SetMember {
  /** `HOST:PORT`, as in the configuration of the set. */
  readonly host: string;
  /** The cluster node that runs or last ran the member. Absent if the cluster is not known to manage it. */
  readonly node?: string;
  readonly votes: boolean;
  /** Whether the member votes but stores no data. */
  readonly arbiter: boolean;
  /** Whether the member applies and acknowledges writes only after a configured delay. */
  readonly delayed: boolean;
  readonly electable: boolean;
  /** Whether the member responds to heartbeats as a primary, a secondary or an arbiter. */
  readonly healthy: boolean;
}

/** One server's view of a replica set that elects its own primary, as MongoDB's does. */
export interface NodeView {
  /** Name of the replica set. */
  readonly name: string;
  /** State of the server in the database's own terms, such as `secondary` or `initial sync`. */
  readonly state: string;
  /** Distinguishes sets of the same name. Absent if the server has no configuration or cannot be queried. */
  readonly id?: string;
  /** The server's own `host` among the members. Absent if it is not a member. */
  readonly self?: string;
  /** Election term. */
  readonly term: number;
  readonly members: readonly SetMember[];
}

/** Encodes a view as a single field of a replica report. */
export function memberViewToText({ name, state, id, self, term, members }: NodeView): string {
  const encoded = members.map(({ host, node = '', votes, arbiter, delayed, electable, healthy }) => {
    const flags = [votes && 'v', arbiter && 'a', delayed && 'd', electable && 'e', healthy && 'h'];
    return [host, node, flags.filter(Boolean).join('')].join(',');
  });
  return encodeKeyValues({ name, state, id, self, term: String(term), members: encoded.join('/') });
}

/** Decodes a view. Returns undefined if the string is not one. */
export function memberViewFromText(text: string): NodeView | undefined {
  const { name, state, id, self, term = '', members = '' } = decodeKeyValues(text);
  if (name === undefined || state === undefined || !/^-?\d+$/.test(term)) return undefined;
  return {
    name,
    state,
    ...(id === undefined ? {} : { id }),
    ...(self === undefined ? {} : { self }),
    term: Number(term),
    members: members === '' ? [] : members.split('/').map(memberFromText),
  };
}

function memberFromText(text: string): SetMember {
  const [host = '', node = '', flags = ''] = text.split(',');
  return {
    host,
    ...(node === '' ? {} : { node }),
    votes: flags.includes('v'),
    arbiter: flags.includes('a'),
    delayed: flags.includes('d'),
    electable: flags.includes('e'),
    healthy: flags.includes('h'),
  };
}
