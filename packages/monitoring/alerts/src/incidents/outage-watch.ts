import { readFileSync } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import { dirname } from 'node:path';
import { type StatusReport, type TypedEvent, warningsOf } from '@holdfast/protocol';
import { replaceFile } from '@holdfast/store/files';
import {
  type ClusterOutage,
  OutageDetector,
  RECORD_INTERVAL_MS,
  type RunningRecord,
  runningRecord,
} from './outage-detector.ts';

export interface OutageWatchOptions {
  readonly self: string;
  readonly file: string;
  readonly bootId: string;
  readonly wallMs: () => number;
  /** Called on the leader. */
  readonly onOutage: (outage: ClusterOutage) => void;
}

/** A change is written after this delay, which keeps the write out of a failover's way. */
const WRITE_DELAY_MS = 2000;

/** Keeps a record of the running cluster on disk, from which an outage of all nodes is reported afterwards. */
export class OutageWatch {
  readonly #options: OutageWatchOptions;
  #detector: OutageDetector | undefined;
  #status: StatusReport | undefined;
  #written: { readonly content: string; readonly nowMs: number } | undefined;
  #writes: Promise<void> = Promise.resolve();
  #timer: NodeJS.Timeout | undefined;
  #isStopped = false;

  constructor(options: OutageWatchOptions) {
    this.#options = options;
  }

  start(): void {
    const { file, bootId, wallMs } = this.#options;
    const before = readRecord(file);
    this.#detector = before && new OutageDetector(before, bootId, wallMs());
  }

  /** A node that has not reached the cluster since an unclean end keeps its record. */
  stop(): Promise<void> {
    this.#isStopped = true;
    clearTimeout(this.#timer);
    if (this.#status !== undefined) this.#store(undefined);
    return this.#writes;
  }

  onEvent(event: TypedEvent): void {
    this.#detector?.onEvent(event);
  }

  onStatus(status: StatusReport): void {
    if (!status.quorate || this.#isStopped) return;
    const { self, wallMs, onOutage } = this.#options;
    this.#status = status;
    const outage = this.#detector?.observe(status, self, wallMs()) ?? 'none';
    if (outage === 'unknown') return;
    this.#detector = undefined;
    this.#timer ??= setTimeout(() => this.#renew(), WRITE_DELAY_MS);
    if (outage !== 'none') onOutage(outage);
  }

  #renew(): void {
    this.#timer = undefined;
    if (this.#status === undefined) return;
    const record = runningRecord(this.#status, this.#options.bootId, this.#options.wallMs());
    const isStopping = warningsOf(this.#status).some(({ code }) => code === 'CLUSTER_STOPPING');
    const content = isStopping || record.resources.length === 0 ? '' : JSON.stringify({ ...record, atMs: 0 });
    const nowMs = performance.now();
    if (
      content === this.#written?.content &&
      (content === '' || nowMs - this.#written.nowMs < RECORD_INTERVAL_MS)
    )
      return;
    this.#written = { content, nowMs };
    this.#store(content === '' ? undefined : record);
  }

  #store(record: RunningRecord | undefined): void {
    const { file } = this.#options;
    const write = async () => {
      if (record === undefined) return rm(file, { force: true });
      await mkdir(dirname(file), { recursive: true, mode: 0o700 });
      await replaceFile(file, JSON.stringify(record), { mode: 0o600 });
    };
    // A disk that refuses writes has its own warning, and the next renewal tries again.
    this.#writes = this.#writes.then(write).catch(() => undefined);
  }
}

/** Returns undefined if there is no valid record. */
function readRecord(file: string): RunningRecord | undefined {
  try {
    const record = JSON.parse(readFileSync(file, 'utf8')) as RunningRecord;
    const isValid =
      !Number.isNaN(new Date(record.atMs).getTime()) &&
      Number.isFinite(record.atMs) &&
      Array.isArray(record.resources) &&
      Object.values(record.incarnations).every(Number.isFinite);
    return isValid ? record : undefined;
  } catch {
    return undefined;
  }
}
