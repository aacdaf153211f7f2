import type { Resource } from '@holdfast/model';

/** Matches the task at the end of an action key, `NAME_TASK_INTERVAL`. The name may contain underscores. */
const TASK = String.raw`(?:\S*(?:pre|post)_notify_\w+?|migrate_(?:to|from)|clear_failcount|lrm_delete|[^\s_]+)_\d+(?: |$)`;
const ACTION = new RegExp(String.raw`^(?:rsc_op|pseudo_event|crm_event) (\S+?)_${TASK}`);

/** Returns whether a decision or action concerns one of the named resources. */
export function isAbout(fact: string, names: ReadonlySet<string>): boolean {
  const match =
    /^\*(?:Re-promote|Restart|Recover|Promote|Demote|Migrate|Reload|Start|Stop|Move)([^(]+)\(/.exec(fact) ??
    ACTION.exec(fact);
  if (match === null) return false;
  const name = withoutNumber(match[1] as string);
  return names.has(name) || names.has(bundleOf(name));
}

/** Returns the bundle ID if `name` is the IP address, container or connection of a replica. */
function bundleOf(name: string): string {
  return name.replace(/(-(docker|podman|rkt))?-\d+$|-ip-[\d.]+$/, '');
}

function withoutNumber(name: string): string {
  return name.replace(/:\d+$/, '');
}

/** Returns the IDs of a resource and its descendants, including guest node connections. */
export function namesOf(resource: Resource): string[] {
  switch (resource.kind) {
    case 'primitive':
      return [resource.id, ...guestsOf(resource)];
    case 'group':
      return [resource.id, ...resource.members.flatMap(namesOf)];
    case 'clone':
      return [resource.id, ...namesOf(resource.child)];
    case 'bundle':
      // The name of the bundle's implicit clone depends on whether it is promotable.
      return [
        resource.id,
        ...(resource.child ? [resource.child.id, `${resource.id}-master`, `${resource.id}-clone`] : []),
      ];
  }
}

/** Returns the guest node connections that a resource creates with `remote-node`. */
function guestsOf(resource: Resource): string[] {
  const pairs = resource.meta.flatMap((block) => block.pairs);
  return pairs.flatMap(({ name, value }) => (name === 'remote-node' && value !== undefined ? [value] : []));
}
