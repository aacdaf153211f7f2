import { setTimeout } from 'node:timers/promises';
import type { ApiRequest, ApiResponse, StatusReport } from '@holdfast/protocol';

/** Timeout for the leader's response; a slower leader is probably about to be replaced. Milliseconds. */
const LEADER_TIMEOUT_MS = 1000;

/**
 * Returns the status for agents, from the leader if possible, or else this node's latest status. The local status may
 * be too old: a promote notification arrives before the next status update, and agents react to it by looking up which
 * instance was promoted.
 * @throws Error if this node is not running
 */
export async function newestStatus(
  request: (apiRequest: ApiRequest) => Promise<ApiResponse>,
  self: string,
): Promise<StatusReport> {
  const stop = new AbortController();
  const late = setTimeout(LEADER_TIMEOUT_MS, undefined, { signal: stop.signal }).catch(() => undefined);
  const fromLeader = await Promise.race([request({ kind: 'status', ofLeader: true }), late]);
  stop.abort();
  if (fromLeader?.ok) return { ...(fromLeader.value as StatusReport), answeredBy: self };
  const known = await request({ kind: 'status' });
  if (known.ok) return known.value as StatusReport;
  throw new Error(known.error.message);
}
