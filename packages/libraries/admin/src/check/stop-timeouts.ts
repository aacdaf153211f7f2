import {
  type Configuration,
  type ErrorFinding,
  parseDurationMs,
  primitivesOf,
  ResolvedResources,
} from '@holdfast/model';

/** What the agent needs of the operation's timeout to kill the service. */
const RESERVE_SECONDS = 5;

/**
 * Finds the services whose `stop_timeout` exceeds the timeout of their stop, at which the agent would kill them.
 * @param tops the top-level resources to examine
 */
export async function shortStopTimeouts(
  configuration: Configuration,
  tops: Configuration['resources'],
): Promise<ErrorFinding[]> {
  const resolved = ResolvedResources.of(configuration);
  const findings: ErrorFinding[] = [];
  for (const top of tops)
    for (const { id } of primitivesOf(top)) {
      const agent = resolved.get(id);
      if (agent?.kind !== 'primitive' || agent.provider !== 'holdfast' || agent.type !== 'service') continue;
      const wantedMs = parseDurationMs(resolved.params(id).get('stop_timeout') ?? '');
      if (!wantedMs) continue;
      const { endingTimeout } = await import('@holdfast/policy-engine');
      const nowSeconds = Math.floor(Date.now() / 1000);
      const { ms } = endingTimeout(configuration, { resource: id, task: 'stop', nowSeconds });
      if (wantedMs <= ms) continue;
      const problem =
        `${id}: stop_timeout is longer than the ${ms / 1000} s that a stop may take: ` +
        `set op stop timeout=${Math.ceil(wantedMs / 1000) + RESERVE_SECONDS}s`;
      findings.push({ id, entity: `resource/${top.id}`, problem });
    }
  return findings;
}
