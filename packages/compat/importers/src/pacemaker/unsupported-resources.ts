import { type Bundle, type Configuration, primitivesOf } from '@holdfast/model';
import { agentOf, CONTROLD, usesDlm } from './replaced-agents.ts';

/** Obsolete agent classes, with the reason to report for each. */
const OLD_CLASSES: Readonly<Record<string, string>> = {
  heartbeat: 'Heartbeat 1 scripts are not supported: use an ocf, systemd or lsb resource',
  upstart: 'Upstart is not supported: use the systemd unit of the same name',
  nagios:
    'Nagios checks are not supported as resources: use a monitor operation, or a clone of your own agent',
};

/** Returns the reason to report for a program that is linked to Corosync's libraries. */
function needsCorosync(program: string, alternative: string): string {
  return `${program} requires Corosync: stop it under Pacemaker before you stop Corosync, and ${alternative}`;
}

const O2CB = needsCorosync("OCFS2's pcmk stack", 'convert the filesystem to the o2cb stack');
const CLVMD = needsCorosync('clvmd', 'convert the volume groups to lvmlockd');
const CLUSTERED_MD = needsCorosync('a clustered MD array', 'mirror the disks in the storage instead');
/** Agents for MD arrays. In a clone, and in a cluster with a lock manager, they assemble a clustered array. */
const MD_AGENTS = ['ocf:heartbeat:Raid1', 'ocf:heartbeat:mdraid'];

/** Agents that depend on the Pacemaker or Corosync daemons, with the reason to report for each. */
const TIED_AGENTS: Readonly<Record<string, string>> = {
  'ocf:pacemaker:remote':
    'non-voting nodes replace remote nodes: install Holdfast on that host and use holdfast cluster token --no-vote',
  // The resources that run dlm_controld have been converted by now.
  [CONTROLD]: needsCorosync('gfs_controld', 'use a kernel whose GFS2 does not need it (3.3 or later)'),
  'ocf:pacemaker:o2cb': O2CB,
  'ocf:ocfs2:o2cb': O2CB,
  'ocf:lvm2:clvmd': CLVMD,
  'ocf:heartbeat:clvm': CLVMD,
  'ocf:lvm2:cmirrord': needsCorosync('cmirrord', 'mirror the disks in the storage instead'),
  'stonith:fence_watchdog':
    'watchdog fencing needs no device: it applies to every node, see holdfast cluster watchdog',
};

const INSIDE =
  'a resource inside a bundle requires Pacemaker in the containers: make the image start its service, and clone ' +
  'an ocf:heartbeat:podman resource';

/** An object that the import drops. */
export interface DroppedObject {
  readonly id: string;
  readonly reason: string;
}

/** Returns the resources that Holdfast cannot run, with the reasons. A bundle is dropped with its primitive. */
export function findUnsupportedResources(configuration: Configuration): DroppedObject[] {
  const hasDlm = usesDlm(configuration);
  return configuration.resources.flatMap((resource): DroppedObject[] => {
    const bundle = resource.kind === 'bundle' ? bundleWithService(resource) : [];
    if (bundle.length > 0) return bundle;
    return primitivesOf(resource).flatMap((each) => {
      const agent = agentOf(each, configuration);
      const isClusteredMd = hasDlm && resource.kind === 'clone' && MD_AGENTS.includes(agent);
      const reason = isClusteredMd ? CLUSTERED_MD : unsupportedReason(agent);
      return reason === undefined ? [] : [{ id: each.id, reason }];
    });
  });
}

function bundleWithService({ id, child }: Bundle): DroppedObject[] {
  return child ? [id, child.id].map((each) => ({ id: each, reason: INSIDE })) : [];
}

function unsupportedReason(agent: string): string | undefined {
  const [agentClass = ''] = agent.split(':');
  if (Object.hasOwn(OLD_CLASSES, agentClass)) return OLD_CLASSES[agentClass];
  if (Object.hasOwn(TIED_AGENTS, agent)) return TIED_AGENTS[agent];
  if (agentClass === 'stonith' && agent.includes('/'))
    return (
      'cluster-glue plugins are not supported: ' +
      'use the fence agent for the same device (fence_ipmilan for external/ipmi)'
    );
  return undefined;
}
