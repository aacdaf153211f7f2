import type { ControlClient, StatusReport } from '@holdfast/client';
import { lacksMajority } from '@holdfast/protocol';
import { requireReports } from '../configuration/change-preview.ts';

/** Formats the cluster's current placement and promotion scores, one per line. @throws HoldfastError */
export async function liveScores(client: ControlClient, status?: StatusReport): Promise<string> {
  if (status && lacksMajority(status)) return 'scores are not available without a leader';
  const preview = await requireReports(client);
  if (!preview) return 'scores are not available from the cluster';
  const [{ computeTransition }, { formatScores }] = await Promise.all([
    import('@holdfast/policy-engine'),
    import('@holdfast/what-if'),
  ]);
  return formatScores(computeTransition(preview.now).scores).trimEnd();
}
