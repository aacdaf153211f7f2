import { access, constants, open, statfs } from 'node:fs/promises';
import { freemem, totalmem } from 'node:os';
import { join } from 'node:path';
import { setImmediate, setTimeout } from 'node:timers/promises';
import type { AgentRun } from '@holdfast/ports';
import type { Envelope } from '@holdfast/protocol';
import { MEASURED, type MeasuredKind } from './measured.ts';
import { median, type Outlook, Trend } from './trend.ts';

/** Something that is on its way to its limit. */
export interface Finding {
  readonly kind: MeasuredKind;
  /** `monitor of db`, `link 0 to n2`; empty for the machine itself. */
  readonly subject: string;
  readonly outlook: Outlook;
}

export interface MeasurementOptions {
  readonly heartbeatIntervalMs: number;
  readonly detectionTimeoutMs: number;
  readonly stateDir: string;
}

/** Things measured on one member: a few for each of its resources and peers. */
const MOST_SERIES = 1000;
const AT_ONCE = 20;
/** Key of the store's writes, and the file that is written while there are none. */
const WRITE = 'write ';
const PROBE_FILE = 'disk-probe';
/** A disk that has not taken the file by then hangs. Milliseconds. */
const HUNG_MS = 10_000;
/** Of one thing in a minute. */
const MOST_SAMPLES = 50;
/** A thing that was not measured for so long is forgotten: the resource is somewhere else. Milliseconds. */
const FORGET_MS = 3_600_000;

interface Series {
  readonly kind: MeasuredKind;
  readonly subject: string;
  readonly trend: Trend;
  outlook: Outlook | undefined;
}

interface Heard {
  readonly from: string;
  readonly link: number;
  /** Number of the last heartbeat. */
  last: number;
  lastMs: number;
  /** Times at which a heartbeat was due, and those at which none came: a network repeats what it has lost, too late. */
  due: number;
  absent: number;
  readonly ways: number[];
}

/** Collects what a member measures anyway, and once a minute makes one value of each thing. */
export class Measurements {
  readonly #options: MeasurementOptions;
  readonly #series = new Map<string, Series>();
  readonly #samples = new Map<
    string,
    { readonly kind: MeasuredKind; readonly subject: string; parts: number[] }
  >();
  readonly #heard = new Map<string, Heard>();
  #latestMs = 0;
  #refusal: string | undefined;
  /** A write to the disk that has no answer yet. */
  #trial: Promise<string | undefined> | undefined;

  constructor(options: MeasurementOptions) {
    this.#options = options;
  }

  /** A recurring operation has ended. */
  agent({ operation, resource, intervalMs, timeoutMs }: AgentRun, tookMs: number): void {
    if (intervalMs > 0) this.#sample('agent', `${operation} of ${resource}`, tookMs / timeoutMs);
  }

  /** Words of the disk of the state directory when it last refused a write; undefined when it takes them. */
  get refusal(): string | undefined {
    return this.#refusal;
  }

  write(tookMs: number): void {
    this.#sample('write', '', tookMs / this.#options.detectionTimeoutMs);
  }

  /** A timer of the daemon fired late. */
  late(byMs: number): void {
    this.#latestMs = Math.max(this.#latestMs, byMs);
  }

  /** @param nowMs by the clock that heartbeats of this member carry */
  heard(from: string, link: number, message: unknown, nowMs: number): void {
    for (const part of (message as Partial<Envelope>).parts ?? []) {
      if (part.kind !== 'membership') continue;
      const { type, sequence, echoMs } = part.body as { type?: string; sequence?: number; echoMs?: number };
      if (type !== 'heartbeat' || typeof sequence !== 'number' || typeof echoMs !== 'number') continue;
      const key = `${from} ${link}`;
      const known = this.#heard.get(key);
      // A new life begins to count anew.
      if (!known || sequence < known.last) {
        this.#heard.set(key, { from, link, last: sequence, lastMs: nowMs, due: 0, absent: 0, ways: [] });
        continue;
      }
      const passed = Math.round((nowMs - known.lastMs) / this.#options.heartbeatIntervalMs);
      known.due += passed;
      known.absent += Math.max(0, passed - 1);
      known.last = sequence;
      known.lastMs = nowMs;
      if (echoMs >= 0 && known.ways.length < MOST_SAMPLES) known.ways.push(nowMs - echoMs);
    }
  }

  /** Closes a minute: returns all that is to be warned of now. */
  async close(atMs: number): Promise<Finding[]> {
    const { detectionTimeoutMs, heartbeatIntervalMs, stateDir } = this.#options;
    for (const [key, { from, link, due, absent, ways }] of this.#heard) {
      this.#heard.delete(key);
      if (due < 10) continue;
      const subject = `link ${link} to ${from}`;
      this.#take('loss', subject, (2 * absent) / due, atMs);
      const wayMs = Math.max(0, median(ways) - heartbeatIntervalMs);
      this.#take('way', subject, wayMs / detectionTimeoutMs, atMs);
    }
    const isIdle = !this.#samples.has(WRITE);
    const refused = isIdle ? await this.#askDisk() : undefined;
    const samples = [...this.#samples.values()];
    this.#samples.clear();
    for (const [at, { kind, subject, parts }] of samples.entries()) {
      this.#take(kind, subject, median(parts), atMs);
      // Each takes up to half a millisecond, and heartbeats must not wait for all of them.
      if (at % AT_ONCE === AT_ONCE - 1) await setImmediate();
    }
    this.#take('late', '', this.#latestMs / detectionTimeoutMs, atMs);
    this.#latestMs = 0;
    this.#take('memory', '', 1 - freemem() / totalmem(), atMs);
    const [disk, refusal] = await Promise.all([
      this.#trial ? undefined : statfs(stateDir).catch(() => undefined),
      // The last write may be a minute old, and a disk become read-only since.
      isIdle || this.#trial ? refused : access(stateDir, constants.W_OK).then(() => undefined, problemOf),
    ]);
    this.#refusal = refusal;
    if (disk && disk.blocks > 0) this.#take('disk', '', 1 - disk.bavail / disk.blocks, atMs);
    return this.#findings(atMs);
  }

  /**
   * One trial at a time: one that hangs keeps one of the few threads with which this process reads and writes anything.
   */
  #askDisk(): Promise<string | undefined> {
    this.#trial ??= this.#tryDisk().finally(() => {
      this.#trial = undefined;
    });
    const hung = `no answer within ${HUNG_MS / 1000} s`;
    return Promise.race([this.#trial, setTimeout(HUNG_MS, hung, { ref: false })]);
  }

  /**
   * In peace the store writes nothing for hours, and a disk that gets slower would be found out by a failover. Returns
   * what the disk says when it refuses.
   */
  async #tryDisk(): Promise<string | undefined> {
    const beganMs = performance.now();
    try {
      await using file = await open(join(this.#options.stateDir, PROBE_FILE), 'w');
      await file.write('.');
      await file.datasync();
    } catch (error) {
      return problemOf(error);
    }
    this.write(performance.now() - beganMs);
    return undefined;
  }

  #sample(kind: MeasuredKind, subject: string, part: number): void {
    const key = `${kind} ${subject}`;
    const known = this.#samples.get(key) ?? { kind, subject, parts: [] };
    if (known.parts.length < MOST_SAMPLES) known.parts.push(part);
    this.#samples.set(key, known);
  }

  #take(kind: MeasuredKind, subject: string, part: number, atMs: number): void {
    const key = `${kind} ${subject}`;
    let series = this.#series.get(key);
    if (!series) {
      if (this.#series.size >= MOST_SERIES) return;
      series = { kind, subject, trend: new Trend(MEASURED[kind]), outlook: undefined };
      this.#series.set(key, series);
    }
    series.outlook = series.trend.take(part, atMs);
  }

  #findings(atMs: number): Finding[] {
    const found: Finding[] = [];
    for (const [key, { kind, subject, trend, outlook }] of this.#series) {
      if (atMs - trend.newestMs > FORGET_MS) this.#series.delete(key);
      else if (outlook) found.push({ kind, subject, outlook });
    }
    return found;
  }
}

function problemOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
