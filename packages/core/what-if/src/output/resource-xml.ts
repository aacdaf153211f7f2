import { type XmlOutput, xml } from '@holdfast/formats';
import type { ResourceInstance } from '@holdfast/policy-engine';
import { agentName, displayedState, isActive, printedId } from './primitive-line.ts';
import { isDisabled } from './resource-lines.ts';
import type { StatusContext } from './status-line.ts';

/** Returns the XML element for a resource of any kind, in Pacemaker's schema. */
export function resourceXml(resource: ResourceInstance, context: StatusContext): XmlOutput {
  switch (resource.kind) {
    case 'primitive':
      return primitiveXml(resource, context);
    case 'group': {
      const members = resource.children.map((each) => resourceXml(each, context));
      return xml(
        'group',
        {
          id: resource.id,
          number_resources: members.length,
          managed: resource.managed,
          disabled: isDisabled(resource),
        },
        members,
      );
    }
    case 'clone':
      return xml(
        'clone',
        {
          id: resource.id,
          multi_state: resource.promotable,
          unique: resource.unique,
          managed: resource.managed,
          disabled: isDisabled(resource),
          failed: resource.failed,
          failure_ignored: resource.ignoreFailure,
          target_role: resource.meta.get('target-role'),
        },
        resource.children.map((each) => resourceXml(each, context)),
      );
    case 'bundle':
      return bundleXml(resource, context);
  }
}

function bundleXml(resource: ResourceInstance, context: StatusContext): XmlOutput {
  const { bundle } = resource;
  const runtime = resource.configured.kind === 'bundle' ? resource.configured.container.runtime : undefined;
  const replicas = (bundle?.replicas ?? []).map((replica, index) => {
    const parts = [replica.ip, replica.child, replica.container, replica.remote];
    const shown = parts.filter((part) => part !== undefined).map((each) => resourceXml(each, context));
    return xml('replica', { id: index }, shown);
  });
  return xml(
    'bundle',
    {
      id: resource.id,
      type: runtime,
      image: bundle?.image,
      unique: resource.unique,
      managed: resource.managed,
      failed: resource.failed,
    },
    replicas,
  );
}

function primitiveXml(resource: ResourceInstance, context: StatusContext): XmlOutput {
  return xml(
    'resource',
    {
      id: printedId(resource),
      resource_agent: agentName(resource),
      role: displayedState(resource, context),
      target_role: resource.meta.get('target-role'),
      active: isActive(resource, true),
      orphaned: resource.removed,
      blocked: resource.blocked,
      managed: resource.managed,
      failed: resource.failed,
      failure_ignored: resource.ignoreFailure,
      nodes_running_on: resource.runningOn.length,
      pending: resource.pendingTask === 'monitor' ? 'Monitoring' : undefined,
      locked_to: resource.lockNode?.name,
    },
    resource.runningOn.map((node) =>
      xml('node', { name: node.name, id: context.nodeId?.(node) ?? node.id, cached: node.online }),
    ),
  );
}
