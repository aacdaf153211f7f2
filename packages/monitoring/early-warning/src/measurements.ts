import { access, constants, open, statfs } from 'node:fs/promises';
import { freemem, totalmem } from 'node:os';
import { join } from 'node:path';
import { setImmediate, setTimeout } from 'node:timers/promises';
import type { AgentRun } from '@holdfast/ports';
import { type MeasuredKind, THRESHOLDS } from './thresholds.ts';
import { median, type Outlook, Trend } from './trend.ts';

/** A measured quantity that is approaching its limit. */
export interface Finding {
  /** `loss` is twice the share of late heartbeats on a link. It has no trend, because it must warn at once. */
  readonly kind: MeasuredKind | 'loss';
  /** For example `monitor of db` or `link 0 to n2`. Empty for the host itself. */
  readonly subject: string;
  readonly outlook: Outlook;
}

export interface MeasurementOptions {
  readonly detectionTimeoutMs: () => number;
  readonly stateDir: string;
}

/** Maximum number of series on a node, which has a few for each resource and peer. */
const MAX_SERIES = 1000;
const BATCH_SIZE = 20;
/** Key of the store's write times in `#samples`. While the store is idle, a write of `PROBE_FILE` is timed. */
const WRITE = 'write ';
const PROBE_FILE = 'disk-probe';
/** Minutes between probes of a disk whose last probe was quick. Each probe writes some 30 kB, which wears flash. */
const HEALTHY_PROBE_MINUTES = 15;
/** A disk that has not completed the probe write within this time counts as hung. */
const DISK_TIMEOUT_MS = 10_000;
/** Maximum number of samples per series and minute. */
const MAX_SAMPLES = 50;
/** A series without samples for this long is dropped, as happens when its resource has moved. */
const SERIES_EXPIRY_MS = 3_600_000;

interface Series {
  readonly kind: MeasuredKind;
  readonly subject: string;
  readonly trend: Trend;
  outlook: Outlook | undefined;
}

/** Collects the timings that a node observes anyway and reduces each series to one value per minute. */
export class Measurements {
  readonly #options: MeasurementOptions;
  readonly #series = new Map<string, Series>();
  readonly #samples = new Map<
    string,
    { readonly kind: MeasuredKind; readonly subject: string; parts: number[] }
  >();
  #maxDelayMs = 0;
  #diskError: string | undefined;
  #diskProbe: Promise<string | undefined> | undefined;
  #minutesToProbe = 0;

  constructor(options: MeasurementOptions) {
    this.#options = options;
  }

  agent({ operation, resource, intervalMs, timeoutMs }: AgentRun, tookMs: number): void {
    if (intervalMs > 0) this.#sample('agent', `${operation} of ${resource}`, tookMs / timeoutMs);
  }

  /** The error from the last write check of the state directory, or undefined if it is writable. */
  get diskError(): string | undefined {
    return this.#diskError;
  }

  write(tookMs: number): void {
    this.#sample('write', '', tookMs / this.#options.detectionTimeoutMs());
  }

  /** Records by how much a timer of the daemon fired late. */
  late(byMs: number): void {
    this.#maxDelayMs = Math.max(this.#maxDelayMs, byMs);
  }

  roundTrip(link: string, tookMs: number): void {
    this.#sample('way', link, tookMs / this.#options.detectionTimeoutMs());
  }

  /** Aggregates the samples of the past minute and returns the current findings. */
  async aggregate(atMs: number): Promise<Finding[]> {
    const { detectionTimeoutMs, stateDir } = this.#options;
    const isProbed = --this.#minutesToProbe <= 0 && !this.#samples.has(WRITE);
    const probeError = isProbed ? await this.#probeDisk() : undefined;
    const samples = [...this.#samples.values()];
    this.#samples.clear();
    for (const [at, { kind, subject, parts }] of samples.entries()) {
      this.#addPoint(kind, subject, median(parts), atMs);
      // Each series takes up to half a millisecond, so yield to avoid delaying heartbeats.
      if (at % BATCH_SIZE === BATCH_SIZE - 1) await setImmediate();
    }
    this.#addPoint('late', '', this.#maxDelayMs / detectionTimeoutMs(), atMs);
    this.#maxDelayMs = 0;
    this.#addPoint('memory', '', 1 - freemem() / totalmem(), atMs);
    const [disk, diskError] = await Promise.all([
      this.#diskProbe ? undefined : statfs(stateDir).catch(() => undefined),
      // Check write access, because the file system may have become read-only since the last write.
      isProbed || this.#diskProbe
        ? probeError
        : access(stateDir, constants.W_OK).then(() => undefined, problemOf),
    ]);
    this.#diskError = diskError;
    if (disk && disk.blocks > 0) this.#addPoint('disk', '', 1 - disk.bavail / disk.blocks, atMs);
    return this.#findings(atMs);
  }

  /** Probes the disk, one probe at a time, because a hung probe blocks one of the few libuv threads. */
  #probeDisk(): Promise<string | undefined> {
    this.#diskProbe ??= this.#writeProbeFile().finally(() => {
      this.#diskProbe = undefined;
    });
    const hung = `timed out after ${DISK_TIMEOUT_MS / 1000} s`;
    return Promise.race([this.#diskProbe, setTimeout(DISK_TIMEOUT_MS, hung, { ref: false })]);
  }

  /** Times a synced write, so that a slow disk is noticed before a failover even if the store is idle for hours. */
  async #writeProbeFile(): Promise<string | undefined> {
    const startMs = performance.now();
    try {
      await using file = await open(join(this.#options.stateDir, PROBE_FILE), 'w');
      await file.write('.');
      await file.datasync();
    } catch (error) {
      return problemOf(error);
    }
    const tookMs = performance.now() - startMs;
    this.write(tookMs);
    if (tookMs / this.#options.detectionTimeoutMs() < THRESHOLDS.write.floor)
      this.#minutesToProbe = HEALTHY_PROBE_MINUTES;
    return undefined;
  }

  #sample(kind: MeasuredKind, subject: string, part: number): void {
    const key = `${kind} ${subject}`;
    const known = this.#samples.get(key) ?? { kind, subject, parts: [] };
    if (known.parts.length < MAX_SAMPLES) known.parts.push(part);
    this.#samples.set(key, known);
  }

  #addPoint(kind: MeasuredKind, subject: string, part: number, atMs: number): void {
    const key = `${kind} ${subject}`;
    let series = this.#series.get(key);
    if (!series) {
      if (this.#series.size >= MAX_SERIES) return;
      series = { kind, subject, trend: new Trend(THRESHOLDS[kind]), outlook: undefined };
      this.#series.set(key, series);
    }
    series.outlook = series.trend.add(part, atMs);
  }

  #findings(atMs: number): Finding[] {
    const found: Finding[] = [];
    for (const [key, { kind, subject, trend, outlook }] of this.#series) {
      if (atMs - trend.newestMs > SERIES_EXPIRY_MS) this.#series.delete(key);
      else if (outlook) found.push({ kind, subject, outlook });
    }
    return found;
  }
}

function problemOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
