import type { ClusterInformation, Configuration } from '@holdfast/model';
import type { PreviewAnswer } from '@holdfast/protocol';

/** Encodes both policy engine inputs, the second as a delta because a configuration may be large. */
export function previewResponse(now: ClusterInformation, after: ClusterInformation | null): PreviewAnswer {
  if (after === null) return { now, after };
  const names = Object.keys(after.configuration) as (keyof Configuration)[];
  const changed = names.filter((name) => after.configuration[name] !== now.configuration[name]);
  const configuration = Object.fromEntries(changed.map((name) => [name, after.configuration[name]]));
  // Operation histories do not depend on the configuration, but the set of nodes in the status does.
  const status = changed.includes('nodes') ? { status: after.status } : {};
  return { now, after: { configuration, ...status } };
}
