import { type HostWarning, type StatusWarning, statusWarning } from '@holdfast/protocol';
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
function warningText(node: string, { kind, subject, outlook }: Finding): string {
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

/** @param key what is measured, such as `agent monitor of web`. It stays the same while the warning lasts. */
function hostWarning(node: string, key: string, fact: string): HostWarning {
  return statusWarning('EARLY_WARNING', fact, { nodes: [node], key });
}

export function earlyWarning(node: string, finding: Finding): HostWarning {
  const warning = hostWarning(node, `${finding.kind} ${finding.subject}`, warningText(node, finding));
  return finding.kind === 'loss' ? { ...warning, manyText: warningText('Many nodes', finding) } : warning;
}

/** Returns the warning for a state directory that is not writable. */
export function diskErrorWarning(node: string, problem: string): HostWarning {
  const text = `${node}: cannot write to the state directory (${problem}). Free space on the disk or repair it.`;
  return hostWarning(node, 'refusal', text);
}

export function healthAgentWarning(node: string, attribute: string, value: string): HostWarning {
  return hostWarning(node, attribute, `${node}: a health agent reports ${attribute}=${value}.`);
}

/** Converts the warnings of all nodes for the status. Every node reports a voter's lossy link, so those are merged. */
export function statusWarnings(all: readonly HostWarning[]): StatusWarning[] {
  const groups = Map.groupBy(all, (each) => (each.manyText === undefined ? each : each.key));
  return [...groups.values()].flatMap((group) => {
    const { manyText, key = '' } = group[0] ?? {};
    if (manyText !== undefined && group.length > MAX_LISTED_PEERS)
      return statusWarning('EARLY_WARNING', manyText, { nodes: group.flatMap(({ nodes }) => nodes), key });
    return group.map(({ manyText: _, ...each }) => ({ ...each, key: `${each.nodes[0]} ${key}` }));
  });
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
