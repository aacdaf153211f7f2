import type { CopyReport, ResourceReport } from '@holdfast/client';
import { mayRunUnseen } from '@holdfast/health';
import { withBundlesSplit } from '@holdfast/protocol';
import { nodeNames } from './fold-nodes.ts';
import { instancesOf } from './resource-state.ts';
import type { Paint } from './terminal-colours.ts';

/** A group, clone or bundle with its children, in report order. */
interface Branch {
  readonly id: string;
  readonly children: (Branch | ResourceReport)[];
}

/** Formats the resources as an indented tree, with the reason for each one that is not running. */
export function formatResources(resources: readonly ResourceReport[], paint: Paint): string[] {
  if (resources.length === 0) return ['  * No resources'];
  const root: Branch = { id: '', children: [] };
  for (const resource of withBundlesSplit(resources)) {
    let container = root;
    for (const id of resource.parents) container = branchOf(container, id);
    container.children.push(resource);
  }
  return root.children.flatMap((each) => formatEntry(each, '  ', paint));
}

function branchOf(parent: Branch, id: string): Branch {
  const known = parent.children.find((each): each is Branch => 'children' in each && each.id === id);
  if (known) return known;
  const branch: Branch = { id, children: [] };
  parent.children.push(branch);
  return branch;
}

function formatEntry(entry: Branch | ResourceReport, indent: string, paint: Paint): string[] {
  if (!('children' in entry)) return formatResource(entry, indent, paint);
  return [
    `${indent}* ${paint.bold(entry.id)}:`,
    ...entry.children.flatMap((each) => formatEntry(each, `${indent}  `, paint)),
  ];
}

function formatResource(resource: ResourceReport, indent: string, paint: Paint): string[] {
  const { id, agent, reason } = resource;
  const flags = [
    resource.removed ? paint.warn('removed from the configuration') : '',
    resource.disabled ? 'disabled' : '',
    resource.guarantee === 'availability' ? 'guarantee=availability' : '',
    resource.overlapping ? paint.warn('active more than once') : '',
    resource.blocked ? paint.bad('blocked') : '',
    resource.maintenance ? paint.warn('maintenance') : resource.managed ? '' : paint.warn('unmanaged'),
  ].filter(Boolean);
  const about = flags.length > 0 ? ` (${flags.join(', ')})` : '';
  const line = `${indent}* ${id}\t(${agent}):\t ${statesOf(resource, paint)}${about}`;
  return reason === null ? [line] : [line, `${indent}    ${paint.dim('reason:')} ${reason}`];
}

/** Formats the roles of a resource's instances with their nodes: `Promoted n1, Unpromoted n2 n3`. */
function statesOf(resource: ResourceReport, paint: Paint): string {
  const nodesByState = new Map<string, string[]>();
  for (const { node, ...instance } of instancesOf(resource)) {
    const state =
      resource.exitedOn?.includes(node) && !instance.failed
        ? paint.bad('EXITED')
        : roleOf({ ...instance, disabled: resource.disabled }, paint);
    nodesByState.set(state, [...(nodesByState.get(state) ?? []), node]);
  }
  if (mayRunUnseen(resource) && !resource.failed) return paint.warn('Unknown');
  if (nodesByState.size === 0) return roleOf(resource, paint);
  return [...nodesByState].map(([state, nodes]) => `${state} ${nodeNames(nodes, ' ')}`).join(', ');
}

interface DisplayedState {
  readonly role: CopyReport['role'];
  readonly failed: boolean;
  readonly disabled: boolean;
  readonly degraded?: boolean;
}

function roleOf({ role, failed, disabled, degraded }: DisplayedState, paint: Paint): string {
  if (failed) return paint.bad(`FAILED ${role}`);
  switch (role) {
    case 'Started':
    case 'Promoted':
    case 'Unpromoted':
      return degraded ? paint.warn(`${role} (degraded)`) : paint.good(role);
    case 'Stopped':
      return disabled ? role : paint.warn(role);
    default:
      return paint.warn(role);
  }
}
