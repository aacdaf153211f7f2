import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { LogRecord, ProcessRun } from '@holdfast/ports';
import {
  type Incident,
  type StatusReport,
  statusWarning,
  type TypedEvent,
  warningFields,
} from '@holdfast/protocol';
import { vi } from 'vitest';
import { clusterOf, node, statusOf } from '../../../metrics/test/cluster-fixtures.ts';
import { AlertDispatcher } from '../../src/alert-dispatcher.ts';
import { AlertSender } from '../../src/alert-sender.ts';
import { IncidentManager } from '../../src/incidents/incident-manager.ts';

export const NAMES = ['n1', 'n2', 'n3'] as const;
const HOOK = 'alert hook webhook meta send=incidents to http://127.0.0.1/';

/** A message that a receiver has accepted. */
export interface Received {
  readonly id: string;
  readonly from: string;
  readonly recipient: string;
  readonly incident: Incident;
}

/** Three incident managers with their alert dispatchers and files, under fake timers. The test plays the node core. */
export class IncidentWorld {
  readonly received: Received[] = [];
  readonly logged: LogRecord[] = [];
  readonly folder = mkdtempSync(join(tmpdir(), 'holdfast-incidents-'));
  /** The nodes that reach no other node. */
  readonly isolated = new Set<string>();
  isReceiverDown = false;
  gossipCount = 0;
  readonly #running = new Map<string, { manager: IncidentManager; alerts: AlertDispatcher }>();
  #cluster = clusterOf({ status: statusOf({}), configuration: HOOK });
  #facts: Partial<StatusReport> = {};
  #leader: string | null = null;
  #term = 0;

  constructor() {
    for (const name of NAMES) this.start(name);
    this.elect('n1');
  }

  /** The messages as `opened CODE` and `resolved CODE`. */
  get messages(): string[] {
    return this.received.map(({ id, incident }) => `${id.split('-')[1]} ${incident.code}`);
  }

  openOn(name: string): readonly Incident[] {
    return this.#running.get(name)?.manager.open ?? [];
  }

  manager(name: string): IncidentManager {
    return this.#running.get(name)!.manager;
  }

  configure(configuration: string): void {
    this.#cluster = clusterOf({ status: statusOf({}), configuration });
  }

  start(name: string): void {
    const seen = {
      ...this.#cluster,
      self: name,
      configuration: () => this.#cluster.configuration(),
      request: async () => ({ ok: true as const, value: this.#leaderlessStatus(name) }),
    };
    const run = async ({ input }: ProcessRun) => {
      if (this.isReceiverDown) return { code: 1, stdout: '', stderr: 'connection refused' };
      const { events, recipient } = JSON.parse(input ?? '');
      this.received.push({ id: events[0].id, from: name, recipient, incident: events[0].incident });
      return { code: 0, stdout: '', stderr: '' };
    };
    const runner = { start: () => undefined, stop: async () => undefined, run };
    const logger = { log: (record: LogRecord) => void this.logged.push(record) };
    const alerts = new AlertDispatcher({
      seen,
      sender: new AlertSender({ seen, clusterName: 'shop', runner, builtInProgram: '/builtin' }),
      isLeader: () => this.#leader === name,
      publish: () => undefined,
      logger,
      count: () => undefined,
    });
    const manager = new IncidentManager({
      seen,
      delivery: alerts,
      warnings: () => [],
      file: join(this.folder, name, 'incidents.json'),
      publish: (topic, payload) => {
        this.gossipCount += 1;
        const copy = JSON.parse(JSON.stringify(payload));
        for (const other of this.#reachedBy(name))
          if (other !== name) this.#running.get(other)?.manager.onGossip(name, topic, copy);
      },
      logger,
    });
    this.#running.set(name, { manager, alerts });
    manager.start();
  }

  async stop(name: string): Promise<void> {
    const parts = this.#running.get(name);
    this.#running.delete(name);
    parts?.alerts.stop();
    await parts?.manager.stop();
  }

  /** Announces a leader to the nodes that it reaches. The others have none. */
  elect(leader: string | null): void {
    this.#leader = leader;
    this.#term += 1;
    const followers = leader === null ? [] : this.#reachedBy(leader);
    for (const [name, { manager }] of this.#running) {
      const fields = { leader: followers.includes(name) ? leader : null, term: this.#term };
      const event = { event: 'leader-changed', fields, atMs: Date.now(), level: 'info', message: '' };
      manager.onEvent(event as TypedEvent);
    }
    this.show(this.#facts);
  }

  /** Publishes a status that differs from a healthy one in the given fields. */
  show(facts: Partial<StatusReport>): void {
    this.#facts = facts;
    const leader = this.#leader;
    if (leader === null) return;
    const nodes = NAMES.map((name) => node(name));
    const status = statusOf({ nodes, forecast: [], ...facts, leader, answeredBy: leader, term: this.#term });
    for (const name of this.#reachedBy(leader)) this.#running.get(name)?.manager.onStatus(status);
  }

  /** Lets time pass, in which the leader repeats its status. */
  async pass(seconds: number): Promise<void> {
    for (let left = seconds; left > 0; left -= 5) {
      await vi.advanceTimersByTimeAsync(Math.min(left, 5) * 1000);
      if (left >= 5) this.show(this.#facts);
    }
  }

  async close(): Promise<void> {
    for (const name of NAMES) await this.stop(name);
    rmSync(this.folder, { recursive: true });
  }

  #reachedBy(name: string): string[] {
    const all = [...this.#running.keys()];
    return this.isolated.has(name) ? [name] : all.filter((each) => !this.isolated.has(each));
  }

  #leaderlessStatus(name: string): StatusReport {
    const reached = this.#reachedBy(name);
    const missing = NAMES.filter((each) => !reached.includes(each));
    const text = `No contact with ${missing.join(' and ')}.`;
    const remedy = { precondition: 'If they are lost', arguments: ['cluster', 'recover', '--help'] };
    return statusOf({
      answeredBy: name,
      leader: null,
      quorate: false,
      votes: { total: 3, present: reached.length, needed: 2 },
      nodes: NAMES.map((each) => node(each, { state: reached.includes(each) ? 'online' : 'unknown' })),
      ...warningFields([statusWarning('NO_QUORUM', text, { nodes: missing, remedy })]),
    });
  }
}
