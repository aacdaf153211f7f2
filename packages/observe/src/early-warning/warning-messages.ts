import { type StatusWarning, statusWarning } from '@holdfast/protocol';
import type { Finding } from './measurements.ts';
import type { Outlook } from './trend.ts';

const HOUR_MS = 3_600_000;
/** Findings that concern the host itself, so that moving resources to another node helps. */
const HOST_KINDS: ReadonlySet<Finding['kind']> = new Set(['write', 'late', 'memory', 'disk']);
/** A node turns red at this fraction of the limit, or with this little time left. */
const URGENT = { ratio: 0.97, leftMs: HOUR_MS };

/** Warnings about the same link of more nodes than this are merged. */
export const MAX_LISTED_PEERS = 4;

/** Formats a finding: `n2: the disk of the state directory is 91 % full and will be full in about 5 hours.` */
export function warningText(node: string, { kind, subject, outlook }: Finding): string {
  const { ratio, leftMs } = outlook;
  const percent = Math.round(ratio * 100);
  const left = leftMs === undefined ? '' : ` in about ${roughly(leftMs)}`;
  const reaches = left === '' ? '' : ` and will reach it${left}`;
  const texts: Record<Finding['kind'], string> = {
    agent: `${subject} takes ${percent} % of its timeout${reaches}`,
    write: `synchronous writes to the store take ${percent} % of the detection timeout${reaches}`,
    late: `the CPU scheduling delay of the daemon is ${percent} % of the detection timeout${reaches}`,
    loss: `${Math.max(1, Math.round(percent / 2))} % of the heartbeats on ${subject} are late or lost`,
    way: `the latency of ${subject} is ${percent} % of the detection timeout${reaches}`,
    memory: `${percent} % of the memory is in use${left === '' ? '' : `, rising to 100 %${left}`}`,
    disk: `the disk of the state directory is ${percent} % full${left === '' ? '' : ` and will be full${left}`}`,
  };
  return `${node}: ${texts[kind]}.`;
}

/** Converts the texts of all nodes to warnings. Every node reports a voter's lossy link, so those are merged. */
export function statusWarnings(texts: readonly { node: string; text: string }[]): StatusWarning[] {
  const groups = Map.groupBy(texts, (each) => /heartbeats on link \d+ to .*/.exec(each.text)?.[0] ?? each);
  return [...groups.values()].flatMap((group) => {
    const [first] = group;
    if (!first || group.length <= MAX_LISTED_PEERS)
      return group.map(({ node, text }) => statusWarning('EARLY_WARNING', text, { nodes: [node] }));
    const text = first.text.replace(/^[^:]*/, 'Many nodes');
    return statusWarning('EARLY_WARNING', text, { nodes: group.map(({ node }) => node) });
  });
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
