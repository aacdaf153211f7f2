import type { AttributeBlock, Bundle, ClusterInformation, Resource } from '@holdfast/model';

/** Maps current option names to their names in Pacemaker 3.0.0. */
const OLD_NAMES: Readonly<Record<string, string>> = {
  'fencing-enabled': 'stonith-enabled',
  'fencing-action': 'stonith-action',
  'fencing-timeout': 'stonith-timeout',
  'fencing-watchdog-timeout': 'stonith-watchdog-timeout',
  'stop-removed-resources': 'stop-orphan-resources',
  'cancel-removed-actions': 'stop-orphan-actions',
};

/**
 * Translates a cluster to the option names and values of Pacemaker 3.0.0, which lacks the later ones and has dropped
 * some older ones. The results can then be compared without an accepted difference.
 */
export function withLegacyNames(cluster: ClusterInformation): ClusterInformation {
  const { header, configuration } = cluster;
  return {
    ...cluster,
    header: { ...header, 'validate-with': 'pacemaker-3.9' },
    configuration: {
      ...configuration,
      options: configuration.options.map(withOldNames),
      resources: configuration.resources.map(withPromotedMax),
    },
  };
}

/** Replaces `masters` with `promoted-max`, the only name that Pacemaker 3.0.0 accepts in a bundle. */
function withPromotedMax(resource: Resource): Resource {
  if (resource.kind !== 'bundle') return resource;
  const { masters, ...attributes } = resource.container.attributes;
  if (masters === undefined) return resource;
  const container: Bundle['container'] = {
    ...resource.container,
    attributes: { 'promoted-max': masters, ...attributes },
  };
  return { ...resource, container };
}

function withOldNames(block: AttributeBlock): AttributeBlock {
  // If an option is `#default` under its new name, the value under its old name applies.
  const effective = block.pairs.filter(
    ({ name = '', value }) => value !== '#default' || !(name in OLD_NAMES),
  );
  const replaced = new Set(effective.map(({ name = '' }) => OLD_NAMES[name]));
  const pairs = effective
    .filter(({ name }) => !replaced.has(name))
    .map(({ name = '', value, ...pair }) => ({
      ...pair,
      name: OLD_NAMES[name] ?? name,
      ...(value === undefined ? {} : { value: olderValue(OLD_NAMES[name] ?? name, value) }),
    }));
  return { ...block, pairs };
}

function olderValue(name: string, value: string): string {
  if (name === 'no-quorum-policy' && value === 'fence') return 'suicide';
  // Pacemaker 3.0 dropped `poweroff`, so the default applies.
  return name === 'stonith-action' && value === 'poweroff' ? 'reboot' : value;
}
