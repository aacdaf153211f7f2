import { isDeepStrictEqual } from 'node:util';
import { ErrorBoundaries } from '@holdfast/node';
import type { Logger, LogRecord, StoreCondition } from '@holdfast/ports';
import {
  type CodeWith,
  type EventFields,
  type EventName,
  hostWarningsIn,
  type StatusWarning,
  statusWarning,
} from '@holdfast/protocol';

/** Gossip topic on which a node publishes its faults. */
export const FAULTS_TOPIC = 'faults';

/** Interval at which faults are published again, for nodes that have missed them. Milliseconds. */
const REPEAT_MS = 10_000;
const PEER_EXPIRY_MS = 3.5 * REPEAT_MS;

/** The log events of parts that handle their own failure, with the names of those parts. */
const FAILURE_EVENTS: ReadonlyMap<string, string> = new Map([
  ['spawner-lost', 'the process that starts agents'],
  ['policy-thread-ended', 'the thread of the policy engine'],
  ['dashboard-failed', 'the dashboard'],
  ['metrics-failed', 'metrics'],
]);

type HostWarningCode = CodeWith<{ isOfHost: true }>;

/** The running node, through which faults reach the other nodes. */
export interface FaultChannel {
  publish(topic: string, payload: unknown): void;
  nodes(): readonly { readonly name: string; readonly online: boolean }[];
  /** Whether this node is the one that records in the history that this peer has exited. */
  recordsExitOf(peer: string): boolean;
}

/**
 * Contains the exceptions of the daemon's side features, and keeps the warnings about what is wrong with this daemon,
 * its disk and its units. It exchanges them with the other nodes, because this node's log may be on the same disk.
 */
export class NodeFaults {
  readonly #self: string;
  readonly #logger: Logger;
  readonly #boundaries: ErrorBoundaries;
  readonly #peers = new Map<string, { warnings: readonly StatusWarning[]; readonly atMs: number }>();
  /** What the daemon's watchers have found, by code. */
  readonly #watched = new Map<HostWarningCode, readonly StatusWarning[]>();
  #store: StoreCondition = { state: 'normal' };
  #exit: StatusWarning | undefined;
  #channel: FaultChannel | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(self: string, logger: Logger) {
    this.#self = self;
    this.#logger = logger;
    this.#boundaries = new ErrorBoundaries(
      self,
      (record) => logger.log(record),
      () => performance.now(),
    );
  }

  connect(channel: FaultChannel | undefined): void {
    this.#channel = channel;
    this.#publishSoon(0);
  }

  /** Returns the result of `work`, or undefined if it throws. The part is tried again with its next call. */
  guard<T>(part: string, work: () => T): T | undefined {
    try {
      return work();
    } catch (error) {
      this.report(part, error);
      return undefined;
    }
  }

  report(part: string, error: unknown): void {
    this.#boundaries.report(part, error);
    if (this.#timer === undefined) this.#publishSoon(0);
  }

  onRecord({ event, message, fields }: LogRecord): void {
    // The faults of a daemon end with it. Only the reason for its exit still matters.
    const gone =
      event === 'peer-restarted' || event === 'peer-left' ? this.#peers.get(String(fields.peer)) : undefined;
    if (gone) gone.warnings = gone.warnings.filter(({ code }) => code === 'DAEMON_EXITED');
    const part = FAILURE_EVENTS.get(event);
    if (part !== undefined) this.report(part, message);
  }

  onStoreCondition(condition: StoreCondition): void {
    this.#store = condition;
    const [warning] = this.#diskWarnings();
    const message = warning?.text ?? 'the disk accepts the writes of the store again';
    this.#logger.log({
      level: warning ? 'error' : 'info',
      event: 'store-condition',
      message,
      fields: condition,
    });
    this.#publishSoon(0);
  }

  /** Replaces this host's warnings that have a code, and publishes them. Returns whether they have changed. */
  setWarnings(code: HostWarningCode, warnings: readonly StatusWarning[]): boolean {
    if (isDeepStrictEqual(warnings, this.#watched.get(code) ?? [])) return false;
    this.#watched.set(code, warnings);
    this.#publishSoon(0);
    return true;
  }

  onAddressWarning(warning: StatusWarning | undefined): void {
    this.setWarnings('ADDRESS_OUTDATED', warning ? [warning] : []);
  }

  onCertificateWarning(warning: StatusWarning | undefined): void {
    if (this.setWarnings('CERTIFICATE_EXPIRING', warning ? [warning] : []) && warning)
      this.#logger.log({ level: 'warn', event: 'dashboard', message: warning.text, fields: {} });
  }

  /** Tells the other nodes why this daemon is about to exit. Returns false if it is not connected to any. */
  announceExit(reason: string): boolean {
    const text = `The daemon of ${this.#self} has exited: ${reason}`;
    this.#exit = statusWarning('DAEMON_EXITED', text, { nodes: [this.#self], cause: reason });
    this.#publish();
    return this.#channel !== undefined;
  }

  onGossip(from: string, topic: string, payload: unknown): void {
    if (topic !== FAULTS_TOPIC || !Array.isArray(payload)) return;
    const warnings = hostWarningsIn(from, payload);
    this.#peers.set(from, { warnings, atMs: performance.now() });
    const exit = warnings.find(({ code }) => code === 'DAEMON_EXITED');
    if (!exit || !this.#channel?.recordsExitOf(from)) return;
    const event = 'daemon-exited' satisfies EventName;
    const fields: EventFields[typeof event] = { node: from, reason: exit.cause ?? '' };
    this.#logger.log({
      level: 'error',
      event,
      message: `the daemon of ${from} exited: ${fields.reason}`,
      fields,
    });
  }

  /** Returns the faults of all nodes. The reason for an exit is shown until the node is back. */
  warnings(): StatusWarning[] {
    const found = this.#own();
    if (this.#peers.size === 0) return found;
    for (const { name, online } of this.#channel?.nodes() ?? []) {
      const { warnings = [], atMs = 0 } = this.#peers.get(name) ?? {};
      const isRecent = performance.now() - atMs < PEER_EXPIRY_MS;
      if (online && !isRecent) this.#peers.delete(name);
      else found.push(...warnings.filter(({ code }) => online !== (code === 'DAEMON_EXITED')));
    }
    return found;
  }

  #own(): StatusWarning[] {
    return [
      ...(this.#exit ? [this.#exit] : []),
      ...this.#diskWarnings(),
      ...this.#boundaries.warnings(),
      // Peers take only the first warnings, so a long list must not displace a single one.
      ...[...this.#watched.values()].sort((one, other) => one.length - other.length).flat(),
    ];
  }

  #diskWarnings(): StatusWarning[] {
    const store = this.#store;
    if (store.state === 'normal') return [];
    const [self, about] = [this.#self, { nodes: [this.#self], cause: store.problem }];
    if (store.state === 'refusing') {
      const text = `The disk of ${self} refuses writes (${store.problem}): resources on that node keep running, but no others are started there, and it cannot vote. Free space on the disk or repair it; the node then recovers by itself.`;
      return [statusWarning('DISK_STALLED', text, about)];
    }
    const text = `The disk of ${self} ${store.isFull ? 'is full' : 'has refused a write'}, so its store uses the reserve (${store.problem}). Failover still works, but history is lost. ${store.isFull ? 'Free space on' : 'Check'} the disk of the state directory.`;
    return [statusWarning('DISK_FULL', text, about)];
  }

  #publishSoon(afterMs: number): void {
    clearTimeout(this.#timer);
    this.#timer = setTimeout(() => {
      this.#timer = undefined;
      if (this.#publish()) this.#publishSoon(REPEAT_MS);
    }, afterMs).unref();
  }

  /** Returns whether there was a fault to publish. */
  #publish(): boolean {
    const warnings = this.#own();
    try {
      this.#channel?.publish(FAULTS_TOPIC, warnings);
    } catch (error) {
      this.#boundaries.report('gossip', error);
    }
    return warnings.length > 0;
  }
}
