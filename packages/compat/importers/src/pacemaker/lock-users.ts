import { type Configuration, isTrue, primitivesOf, resourceValues } from '@holdfast/model';
import type { ReportChange } from './convert-resource.ts';
import { agentOf, usesDlm } from './replaced-agents.ts';

/** Says how a resource differs, given a reader of its parameters. Returns false if it does not. */
type Difference = (parameter: (name: string) => string) => string | false;

const DIFFERENCES: Readonly<Record<string, Difference>> = {
  'ocf:heartbeat:lvmlockd': (parameter) =>
    isTrue(parameter('with_cmirrord')) &&
    'cmirrord requires Corosync: convert the mirrored volumes and remove with_cmirrord',
  'ocf:heartbeat:LVM-activate': (parameter) =>
    parameter('vg_access_mode') === 'clvmd' &&
    'cannot start, because clvmd requires Corosync: convert the volume group to lvmlockd',
  'ocf:heartbeat:Filesystem': (parameter) =>
    parameter('fstype') === 'ocfs2' &&
    'OCFS2 cannot be mounted with the pcmk stack, which requires Corosync: convert it to the o2cb stack',
};

/** Reports the users of the distributed lock manager that need more than its locks. */
export function reportLockUsers(configuration: Configuration, report: ReportChange): void {
  if (!usesDlm(configuration)) return;
  const parameter = resourceValues(configuration, 'params');
  for (const primitive of configuration.resources.flatMap(primitivesOf)) {
    const agent = agentOf(primitive, configuration);
    const difference = Object.hasOwn(DIFFERENCES, agent) ? DIFFERENCES[agent] : undefined;
    const reason = difference?.((name) => parameter(primitive.id, name) ?? '');
    if (reason) report(primitive.id, reason);
  }
}
