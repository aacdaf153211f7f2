import type { replication } from '@holdfast/agent-sdk';
import { nodeOfStandby } from './cluster-view.ts';
import type { Context } from './parameters.ts';
import type { ServerStatus } from './server-status.ts';
import { isMemberSlot } from './slot-names.ts';

/** Returns one sentence for each name under which a standby outside the cluster can acknowledge commits. */
export function outsideStandbys(
  context: Context,
  { standbys, slots }: ServerStatus,
  reports: readonly replication.CopyReport[],
): string[] {
  if (context.parameters.synchronous === 'off') return [];
  const names = (standbys ?? []).filter(({ confirms }) => confirms).map(({ name }) => name);
  // Until the cluster has adopted a database, its future replicas have other names.
  const isAdopted = slots.all.some(({ name }) => isMemberSlot(name));
  return [...new Set(names)].flatMap((name) => {
    const node = nodeOfStandby(context, name);
    if (node === undefined)
      return isAdopted
        ? `the outside standby ${name} acknowledges commits: remove it from synchronous_standby_names`
        : [];
    // A copy of a replica inherits its name.
    if (names.indexOf(name) !== names.lastIndexOf(name))
      return `several standbys acknowledge commits as ${name}: change the application_name of the one outside the cluster`;
    const { address = null } = standbys?.find((each) => each.confirms && each.name === name) ?? {};
    const { upstream, seenAs } = reports.find((each) => each.node === node) ?? {};
    // A node may have several addresses, so another one counts only while its replica is not streaming.
    return upstream === undefined && seenAs !== undefined && seenAs !== address
      ? `the outside standby at ${address ?? 'the Unix socket'} acknowledges commits as ${name}: change its application_name`
      : [];
  });
}
