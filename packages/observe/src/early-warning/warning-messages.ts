import type { Finding } from './measurements.ts';
import type { MeasuredKind } from './thresholds.ts';
import type { Outlook } from './trend.ts';

const HOUR_MS = 3_600_000;
/** Findings that concern the host itself, so that moving resources to another node helps. */
const HOST_KINDS: ReadonlySet<MeasuredKind> = new Set(['write', 'late', 'memory', 'disk']);
/** A node turns red at this fraction of the limit, or with this little time left. */
const URGENT = { ratio: 0.97, leftMs: HOUR_MS };

/** Formats a finding: `n2: the disk of the state directory is 91 % full and will be full in about 5 hours.` */
export function warningText(node: string, { kind, subject, outlook }: Finding): string {
  const { ratio, leftMs } = outlook;
  const percent = Math.round(ratio * 100);
  const left = leftMs === undefined ? '' : ` in about ${roughly(leftMs)}`;
  const reaches = left === '' ? '' : ` and will reach it${left}`;
  const texts: Record<MeasuredKind, string> = {
    agent: `${subject} takes ${percent} % of its timeout${reaches}`,
    write: `synchronous writes to the store take ${percent} % of the detection timeout${reaches}`,
    late: `the CPU scheduling delay of the daemon is ${percent} % of the detection timeout${reaches}`,
    loss:
      `${Math.round(percent / 2)} % of the heartbeats on ${subject} are late or lost` +
      (left === '' ? '' : `, rising to 50 %${left}`),
    way: `the latency of ${subject} is ${percent} % of the detection timeout${reaches}`,
    memory: `${percent} % of the memory is in use${left === '' ? '' : `, rising to 100 %${left}`}`,
    disk: `the disk of the state directory is ${percent} % full${left === '' ? '' : ` and will be full${left}`}`,
  };
  return `${node}: ${texts[kind]}.`;
}

/** Returns the part of a warning that stays the same while it lasts. Nodes gossip only the texts. */
export function withoutMeasurements(text: string): string {
  return text.replace(/(( and will|, rising|=).*|\.)$/, '').replace(/\d+ %/, '');
}

/** Formats the warning for a state directory that is not writable. */
export function diskErrorText(node: string, problem: string): string {
  return `${node}: cannot write to the state directory (${problem}). Free space on the disk or repair it.`;
}

/** A health value for `node-health-strategy`, or null if there is no finding. */
export type Health = 'red' | 'yellow' | null;

export function healthOf(findings: readonly Finding[]): Health {
  const own = findings.filter(({ kind }) => HOST_KINDS.has(kind));
  if (own.length === 0) return null;
  return own.some(({ outlook }) => isUrgent(outlook)) ? 'red' : 'yellow';
}

function isUrgent({ ratio, leftMs = Number.POSITIVE_INFINITY }: Outlook): boolean {
  return ratio >= URGENT.ratio || leftMs <= URGENT.leftMs;
}

function roughly(ms: number): string {
  const minutes = Math.round(ms / 60_000);
  if (minutes < 90) return `${Math.max(1, minutes)} min`;
  const hours = Math.round(ms / HOUR_MS);
  return hours < 48 ? `${hours} hours` : `${Math.round(hours / 24)} days`;
}
