import {
  type Bundle,
  type Configuration,
  type Primitive,
  primitivesOf,
  type Template,
} from '@holdfast/model';

/** Obsolete agent classes, with the reason to report for each. */
const OLD_CLASSES: Readonly<Record<string, string>> = {
  heartbeat: 'scripts of Heartbeat 1 are not run: write it as ocf, systemd or lsb',
  upstart: 'no host has Upstart any more: use the systemd unit of the same name',
  nagios:
    'checks are not run as services: have a monitor operation or a clone with an agent of your own check that',
};

const LOCKS =
  'the lock manager needs corosync: while it runs, do not stop corosync. Stop what uses its locks (GFS2, OCFS2, shared LVM) first';
const SBD =
  'no sbd daemon reads the shared disk: the watchdog takes its place (fencing-watchdog-timeout), for a majority of three or ' +
  'more; two machines need power control, or a witness as the third';

/** Agents that depend on the Pacemaker or Corosync daemons, with the reason to report for each. */
const TIED_AGENTS: Readonly<Record<string, string>> = {
  'ocf:pacemaker:remote':
    'members without a vote take the place of remote nodes: install Holdfast there, and use holdfast cluster token --no-vote',
  'ocf:pacemaker:controld': LOCKS,
  'ocf:pacemaker:o2cb': LOCKS,
  'ocf:heartbeat:clvm': LOCKS,
  'ocf:heartbeat:lvmlockd': LOCKS,
  'ocf:pacemaker:booth-site': 'people grant the tickets of a site here: holdfast ticket grant NAME',
  'stonith:external/sbd': SBD,
  'stonith:fence_sbd': SBD,
};

const INSIDE =
  'what runs inside of a bundle is managed by a Pacemaker in its containers: let the image start its service, and clone an ocf:heartbeat:podman';

/** An object that the import drops. */
export interface DroppedObject {
  readonly id: string;
  readonly reason: string;
}

/** Returns whether a dropped resource is a shared-disk (sbd) fence device, which a watchdog can replace. */
export function isSbdDevice({ reason }: DroppedObject): boolean {
  return reason === SBD;
}

/** Returns the resources that Holdfast cannot run, with the reasons. A bundle is dropped with its primitive. */
export function findUnsupportedResources({ resources, templates }: Configuration): DroppedObject[] {
  const agentOf = (each: Primitive): Primitive | Template =>
    templates.find(({ id }) => id === each.template) ?? each;
  return resources.flatMap((resource): DroppedObject[] => {
    const bundle = resource.kind === 'bundle' ? bundleWithService(resource) : [];
    if (bundle.length > 0) return bundle;
    return primitivesOf(resource).flatMap((each) => {
      const reason = unsupportedReason(agentOf(each));
      return reason === undefined ? [] : [{ id: each.id, reason }];
    });
  });
}

function bundleWithService({ id, child }: Bundle): DroppedObject[] {
  return child ? [id, child.id].map((each) => ({ id: each, reason: INSIDE })) : [];
}

function unsupportedReason({
  class: agentClass = '',
  provider,
  type = '',
}: Primitive | Template): string | undefined {
  const agent = [agentClass, provider, type].filter((each) => each !== undefined).join(':');
  if (Object.hasOwn(OLD_CLASSES, agentClass)) return OLD_CLASSES[agentClass];
  if (Object.hasOwn(TIED_AGENTS, agent)) return TIED_AGENTS[agent];
  if (agentClass === 'stonith' && type.includes('/'))
    return `plugins of cluster-glue are not run: use the fence agent for the same device (fence_ipmilan for external/ipmi)`;
  return undefined;
}
