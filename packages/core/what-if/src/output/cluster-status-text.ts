import { type ClusterState, parseRole, type ResourceInstance, Role } from '@holdfast/policy-engine';
import { nodeListLines } from './node-list.ts';
import { resourceLines } from './resource-list.ts';
import { attributeLines, failedOperationLines, historyLines } from './status-details-text.ts';
import {
  formatHeading,
  formatItems,
  formatLines,
  type StatusContext,
  type StatusLine,
  statusLine,
} from './status-line.ts';

/** Prints a cluster status as `crm_simulate` does: nodes, all resources, and optionally attributes and failures. */
export function formatClusterStatus(
  context: StatusContext,
  title: string,
  show: { readonly attributes?: boolean; readonly failCounts?: boolean },
): string {
  const attributes = show.attributes ? attributeLines(context) : [];
  const failures = show.failCounts ? failedOperationLines(context.state) : [];
  const sections = [
    statusLine('Node List:', nodeListLines(context)),
    statusLine('Full List of Resources:', resourceLines(context, 'all')),
  ];
  if (attributes.length > 0) sections.push(statusLine('Node Attributes:', attributes));
  if (show.failCounts) sections.push(statusLine('Migration Summary:', historyLines(context, 'failcounts')));
  if (failures.length > 0) sections.push(statusLine('Failed Resource Actions:', failures));
  const { plain = false } = context;
  const texts = sections.map((section) =>
    plain ? formatItems(section.children.flatMap(itemsOf), plain) : formatLines([section]),
  );
  return formatHeading(title, plain) + texts.join('\n');
}

/** Flattens a line, omitting headings. A group, clone or bundle is a heading even if it is empty. */
function itemsOf({ text, children, resource }: StatusLine): string[] {
  return children.length > 0 || resource?.isPrimitive === false ? children.flatMap(itemsOf) : [text];
}

/** The notice that Pacemaker prints while the whole cluster is in maintenance mode. */
export const MAINTENANCE_NOTICE =
  '              *** Resource management is DISABLED ***\n' +
  '  The cluster will not attempt to start, stop or recover services\n';

/** Returns the line that counts disabled and blocked instances, or undefined if there are none. */
export function formatBlockedCounts(state: ClusterState): string | undefined {
  const instances = state.resources.flatMap(countedInstances);
  const disabled = instances.filter(isDisabled).length;
  const blocked = instances.filter((resource) => resource.blocked).length;
  if (disabled === 0 && blocked === 0) return undefined;
  return (
    `${disabled} of ${instances.length} resource instances DISABLED and ` +
    `${blocked} BLOCKED from further action due to failure`
  );
}

/** Returns the primitive instances to count. Orphans count only while they are active. */
function countedInstances(resource: ResourceInstance): ResourceInstance[] {
  if (!resource.isPrimitive) return resource.children.flatMap(countedInstances);
  return resource.removed && resource.role <= Role.stopped ? [] : [resource];
}

/** Returns whether `target-role` keeps a resource stopped, or keeps a promotable one unpromoted. */
function isDisabled(resource: ResourceInstance): boolean {
  const target = parseRole(resource.meta.get('target-role'));
  return target === Role.stopped || (target === Role.unpromoted && resource.top().promotable);
}
