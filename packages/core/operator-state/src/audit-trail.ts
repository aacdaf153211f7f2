import { type Configuration, redactForAudit, secretTest } from '@holdfast/model';
import {
  type AuditAction,
  type AuditKind,
  type AuditRecord,
  decodeAuditAction,
  encodeAuditAction,
} from '@holdfast/protocol';
import type { ReplicatedCommand } from '@holdfast/protocol/log';
import { isMerelyAdvanced } from '@holdfast/replication';
import { changeDifference, type Touched, touchedBetween, touchedBy } from './change-difference.ts';
import { drainAction } from './drain-lock.ts';

/** Separate limits per category, so that a script's frequent changes cannot evict the record of a fencing. */
const MAX_RECORDS = { change: 600, event: 400 } as const;
const MAX_CHARS = 400;
/** The actions that count as changes by operators or programs, as opposed to actions of the cluster. */
const CHANGES: ReadonlySet<AuditKind> = new Set(['configure', 'attribute', 'ticket']);

/** An audit record before it is stored. */
type AuditEntry = Omit<AuditRecord, 'action'> & { readonly action: AuditAction };

/**
 * The audit records of operator changes and of cluster actions on nodes, oldest first. They are replicated state, so
 * every node has them, even one that joined later. The trail is bounded; older records are in the nodes' log files.
 */
export class AuditTrail {
  /** Total number of records ever added on this node. Callers compare it to detect new records. */
  count = 0;
  #kept: AuditRecord[] = [];
  /** The action of each record in `#kept`. */
  #actions: AuditAction[] = [];
  readonly #sizes = { change: 0, event: 0 };

  get records(): readonly AuditRecord[] {
    return this.#kept;
  }

  /** Returns the records of one kind, each with the fields of its action. */
  ofKind<Kind extends AuditKind>(kind: Kind): (AuditRecord & Extract<AuditAction, { kind: Kind }>)[] {
    const isWanted = (action?: AuditAction): action is Extract<AuditAction, { kind: Kind }> =>
      action?.kind === kind;
    return this.#kept.flatMap((record, index) => {
      const action = this.#actions[index];
      return isWanted(action) ? { ...record, ...action } : [];
    });
  }

  add(entry: AuditEntry): void {
    this.addStored({ ...entry, action: encodeAuditAction(entry.action) });
  }

  addStored(record: AuditRecord): void {
    const kept = bounded(record);
    const action = decodeAuditAction(kept.action);
    const category = categoryOf(action);
    this.#kept.push(kept);
    this.#actions.push(action);
    this.count++;
    if (++this.#sizes[category] <= MAX_RECORDS[category]) return;
    this.#sizes[category]--;
    const oldest = this.#actions.findIndex((each) => categoryOf(each) === category);
    this.#kept.splice(oldest, 1);
    this.#actions.splice(oldest, 1);
  }

  restore(records: readonly AuditRecord[]): void {
    this.#kept = [];
    this.#actions = [];
    this.#sizes.change = 0;
    this.#sizes.event = 0;
    for (const record of records) this.addStored(record);
  }

  /** Records an applied command and its effect on the configuration. */
  note(command: ReplicatedCommand, before: Configuration, after: Configuration): void {
    const record = recordOf(command, before, after);
    if (record) this.add(record);
  }
}

function recordOf(
  command: ReplicatedCommand,
  before: Configuration,
  after: Configuration,
): AuditEntry | undefined {
  switch (command.kind) {
    case 'configure': {
      const touched = touchedBy(command.change);
      if (advancesPosition(touched, before, after)) return undefined;
      const record = changeRecord(command, before, after, touched);
      return record.difference.length === 0 ? undefined : record;
    }
    case 'configureStaged':
      return command.dryRun ? undefined : changeRecord(command, before, after, touchedBetween(before, after));
    case 'nodeAttribute': {
      const record = changeRecord(
        { ...command, atMs: command.atMs ?? 0 },
        before,
        after,
        touchedBetween(before, after),
      );
      // Skip unchanged values, which agents set repeatedly, and entries from older versions, which have no author or
      // time.
      return command.by && record.difference.length > 0
        ? { ...record, action: { kind: 'attribute' } }
        : undefined;
    }
    case 'ticket':
      return (
        command.by && {
          ...authorOf({ ...command, atMs: command.atMs ?? 0 }),
          action:
            typeof command.name === 'string'
              ? { kind: 'invitation', node: command.name }
              : { kind: 'openInvitation' },
        }
      );
    case 'pageToken': {
      const { name, roles } = command.token;
      const action: AuditAction =
        roles.length > 0
          ? { kind: 'dashboardTokenWithRoles', name, roles: roles.join(', ') }
          : { kind: 'dashboardToken', name };
      return { ...authorOf(command), action };
    }
    case 'pageTokenEnd':
      return { ...authorOf(command), action: { kind: 'dashboardTokenEnd', name: command.name } };
    case 'pageAuthority':
      return { ...authorOf(command), action: { kind: 'dashboardAuthority' } };
    case 'pageAuthorityEnd':
      return { ...authorOf(command), action: { kind: 'dashboardAuthorityEnd' } };
    case 'siteTicket': {
      const { id, change } = command;
      const lines = Object.entries(change ?? {}).map(
        ([name, value]) => `${id} ${name}=${value ?? '(removed)'}`,
      );
      return {
        ...authorOf(command),
        action: { kind: 'ticket' },
        difference: change ? lines : [`${id} (forgotten)`],
      };
    }
    case 'drain':
      return { ...authorOf({ ...command, origin: 'the cluster' }), action: drainAction(command) };
    case 'addMember':
      return {
        action: { kind: 'joined', node: command.name },
        who: 'its token',
        reason: '',
        atMs: command.atMs,
      };
    case 'proof': {
      const { target, method, device, atMs } = command;
      // An operator's confirmation needs no record here, because it comes with its own `audit` command.
      if (method === 'operator') return undefined;
      return {
        action: { kind: 'fenced', node: target },
        who: 'the cluster',
        reason: `${method} by ${device}`,
        atMs,
      };
    }
    default:
      return undefined;
  }
}

/** Returns true for a primary's periodic update of its position, whose records would evict those of the operators. */
function advancesPosition([only, ...others]: Touched, before: Configuration, after: Configuration): boolean {
  const [old, next] = [before, after].map(({ options }) => options.find(({ id }) => id === only?.id)?.pairs);
  const isOnePair = others.length === 0 && old?.length === 1 && next?.length === 1;
  return isOnePair && isMerelyAdvanced(old[0]?.value, next[0]?.value);
}

/** Builds the record of a change. Its secrets are hidden in the command too, in whatever form they were given. */
function changeRecord(
  command: Parameters<typeof authorOf>[0] & { readonly privateNames?: readonly string[] },
  before: Configuration,
  after: Configuration,
  touched: Touched,
): AuditEntry & { readonly difference: readonly string[] } {
  const isSecret = secretTest(command.privateNames ?? []);
  const { lines: difference, secrets } = changeDifference(before, after, touched, isSecret);
  const author = authorOf(command);
  return {
    ...author,
    reason: redactForAudit(author.reason, isSecret, secrets),
    action: { kind: 'configure' },
    difference,
  };
}

/** Returns the author fields of a record. Entries from older versions have only the origin that the client claimed. */
export function authorOf(command: {
  readonly by?: { readonly user: string; readonly host: string; readonly command: string };
  readonly origin?: string;
  readonly atMs: number;
}): Pick<AuditRecord, 'who' | 'host' | 'reason' | 'atMs'> {
  const { by, origin = 'unknown', atMs } = command;
  return by ? { who: by.user, host: by.host, reason: by.command, atMs } : { who: origin, reason: '', atMs };
}

/** Builds the record of an operator's stated name and reason, with the user that the kernel identified. */
export function auditOf(command: Extract<ReplicatedCommand, { kind: 'audit' }>): AuditRecord {
  const { action, who, reason, atMs, by } = command;
  if (!by) return { action, who, reason, atMs };
  return { action, who: by.user === who ? who : `${who} (${by.user})`, reason, atMs, host: by.host };
}

function categoryOf({ kind }: AuditAction): keyof typeof MAX_RECORDS {
  // Draining every node of a large cluster writes many records, which must not evict those of fencing.
  return CHANGES.has(kind) || kind.startsWith('drain') ? 'change' : 'event';
}

/** Shortens a record, and hides what looks secret in it, because clients and earlier versions may have left it in. */
function bounded(record: AuditRecord): AuditRecord {
  const short = (whole: string): string => {
    const text = redactForAudit(whole);
    return text.length > MAX_CHARS ? `${text.slice(0, MAX_CHARS)}...` : text;
  };
  const { action, who, reason, difference } = record;
  const texts = { action: short(action), who: short(who), reason: short(reason) };
  return { ...record, ...texts, ...(difference && { difference: difference.map(short) }) };
}
