import {
  type Bundle,
  type ClusterInformation,
  type Configuration,
  findUnsupported,
  type Group,
  GuestAttributes,
  isRemoteAgent,
  type Primitive,
  primitivesOf,
  type Resource,
  type Template,
} from '@holdfast/model';

/**
 * Makes the unsupported constructs of a stored configuration inert, so that the policy engine sees no node that is not
 * a member. Connections to remote nodes are left out together with their histories, the host of a guest node is an
 * ordinary resource, and a bundle with a primitive stays stopped.
 */
export function withoutUnsupported(view: ClusterInformation, stored: Configuration): ClusterInformation {
  const { status } = view;
  const hasConnections = status.nodes.some(({ resources }) => resources.some(isRemoteAgent));
  // The view may also contain deleted resources that are still being stopped, which must then be checked too.
  const hasDeleted = view.configuration.resources.length !== stored.resources.length;
  if (!hasConnections && findUnsupported(hasDeleted ? view.configuration : stored).length === 0) return view;
  const nodes = status.nodes.map((node) => ({
    ...node,
    resources: node.resources.filter((each) => !isRemoteAgent(each)),
  }));
  const members = new Set(nodes.map(({ name }) => name));
  return { ...view, configuration: supportedPart(view.configuration, members), status: { ...status, nodes } };
}

/** Returns the primitives that never run because they are unsupported, with the reason for each. */
export function inertPrimitives(configuration: Configuration): Map<string, string> {
  const inert = new Map<string, string>();
  for (const { kind, id, problem } of findUnsupported(configuration)) {
    if (kind === 'connection') inert.set(id, problem);
    const bundle = kind === 'bundled' ? configuration.resources.find((each) => each.id === id) : undefined;
    for (const child of bundle ? primitivesOf(bundle) : []) inert.set(child.id, problem);
  }
  return inert;
}

function supportedPart(configuration: Configuration, members: ReadonlySet<string>): Configuration {
  const guests = new GuestAttributes([configuration]);
  const inert = inertPrimitives(configuration);
  const withoutGuest = <T extends Resource | Template>(each: T): T => ({
    ...each,
    meta: guests.removeFrom(each.meta),
  });
  const primitive = (each: Primitive): Primitive[] => (inert.has(each.id) ? [] : [withoutGuest(each)]);
  const uncloned = (each: Primitive | Group): (Primitive | Group)[] =>
    each.kind === 'primitive'
      ? primitive(each)
      : [{ ...withoutGuest(each), members: each.members.flatMap(primitive) }];
  const supported = (each: Resource): Resource[] => {
    if (each.kind === 'bundle') return [withoutGuest(each.child ? stoppedBundle(each) : each)];
    if (each.kind === 'clone') return uncloned(each.child).map((child) => ({ ...withoutGuest(each), child }));
    return uncloned(each);
  };
  return {
    ...configuration,
    // A node that has joined under the name of a remote node keeps that remote node's attributes.
    nodes: configuration.nodes.flatMap((node) => {
      if (node.type !== 'remote') return node;
      return members.has(node.name) ? { ...node, type: 'member' } : [];
    }),
    templates: configuration.templates.map(withoutGuest),
    resources: configuration.resources.flatMap(supported),
    resourceDefaults: guests.removeFrom(configuration.resourceDefaults),
  };
}

function stoppedBundle({ child: _, ...bundle }: Bundle): Bundle {
  const id = `${bundle.id}-holdfast-target-role`;
  const stop = { id, score: 'INFINITY', rules: [], pairs: [{ id, name: 'target-role', value: 'Stopped' }] };
  return { ...bundle, meta: [stop, ...bundle.meta] };
}
