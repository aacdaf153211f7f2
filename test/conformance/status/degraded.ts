import { type ClusterInformation, OCF, primitivesOf } from '@holdfast/model';

const DEGRADED: ReadonlySet<number> = new Set([OCF.degraded, OCF.degradedPromoted]);

/** Returns the resources with a degraded result from a non-monitor operation, plus the rest of their clone or group. */
export function degradedOutsideMonitor({ configuration, status }: ClusterInformation): ReadonlySet<string> {
  const found = status.nodes
    .flatMap(({ resources }) => resources)
    .filter(({ operations }) =>
      operations.some(({ operation, rcCode }) => operation !== 'monitor' && DEGRADED.has(rcCode)),
    )
    .map(({ id }) => id.replace(/:\d+$/, ''));
  const whole = configuration.resources
    .map((each) => [each.id, ...primitivesOf(each).map(({ id }) => id)])
    .filter((ids) => ids.some((id) => found.includes(id)));
  return new Set([...found, ...whole.flat()]);
}
