/**
 * The manual's text for each attribute in `known-names.ts` that takes effect. `test/structure/docs.test.ts` writes it
 * into the pages of docs/reference, to which its links are relative. No program imports this file.
 */

/** One entry of the configuration reference. Its texts are Markdown. */
export interface AttributeDescription {
  /** The accepted values, if the attribute's type does not say enough. */
  readonly values?: string;
  readonly byDefault: string;
  readonly meaning: string;
  /** Statements that set the attribute. They may use the resources that their page has defined. */
  readonly example: string;
  readonly oldName?: string;
}

/** Entries by the name of the attribute, in the order of the manual. */
export type AttributeDescriptions = Readonly<Record<string, AttributeDescription>>;

const WEB = 'primitive web systemd:nginx';
const UNIQUE = 'clone workers worker meta globally-unique=true clone-max=6 clone-node-max=2';

/** Meta attributes that say whether a resource runs, and whether the cluster acts on it. */
export const STATE_META: AttributeDescriptions = {
  'target-role': {
    values: '`Started`, `Stopped`, `Promoted` or `Unpromoted`',
    byDefault: '`Started`',
    meaning: `The state in which the cluster keeps the resource. \`Stopped\` stops it. \`Unpromoted\` runs a promotable clone without
promoting an instance. \`Started\` and \`Promoted\` impose no limit. The commands \`holdfast resource start\`, \`stop\`, \`promote\`
and \`demote\` set this attribute.`,
    example: `${WEB} meta target-role=Stopped`,
  },
  'is-managed': {
    byDefault: '`true`',
    meaning: `If false, the cluster neither starts nor stops the resource. Its monitors keep running, so the status still shows a
failure. \`holdfast resource unmanage\` and \`manage\` set this attribute.`,
    example: `${WEB} meta is-managed=false`,
  },
  maintenance: {
    byDefault: '`false`',
    meaning: `If true, the resource is in [maintenance mode](../maintenance.md). The cluster neither starts nor stops it, and its
monitors pause.`,
    example: `${WEB} meta maintenance=true`,
  },
  'maintenance-until': {
    values: 'time in ISO 8601 format',
    byDefault: 'none',
    meaning: `The time at which the cluster ends the maintenance of the resource. \`holdfast resource maintenance ID on --for 2h\`
sets this attribute.`,
    example: `${WEB} meta maintenance=true maintenance-until=2030-01-15T06:00:00Z`,
  },
  'cache-only': {
    values: 'boolean',
    byDefault: '`false`',
    meaning: `If true, the data of a promotable \`ocf:heartbeat:redis\` resource may be lost. The cluster then omits its
[checks of Redis](databases.md#redis), and may promote an empty or outdated instance. Pacemaker has no such attribute.`,
    example: 'primitive sessions ocf:heartbeat:redis meta cache-only=true',
  },
};

/** Meta attributes that influence the choice of a node. */
export const PLACEMENT_META: AttributeDescriptions = {
  'resource-stickiness': {
    byDefault: '`0`, or `1` for clone instances',
    meaning: `A score that the resource adds to the node on which it runs. A healthy resource moves only to a node whose score
exceeds that total. The stickiness of a group is the sum over its running members. \`holdfast cluster init\` sets the value 1 in
\`rsc_defaults\`.`,
    example: `${WEB} meta resource-stickiness=200`,
  },
  'move-back-after': {
    values: 'duration',
    byDefault: 'none',
    meaning: `How long a node must have been up before a running resource moves back to it. Until then, a location constraint's
preference for that node does not count. Set the attribute on the resource that the constraint names. It delays
neither a failover nor \`holdfast resource move\`. Pacemaker has no such attribute.`,
    example: `${WEB} meta move-back-after=10min\nlocation web-prefers-n1 web 100: n1`,
  },
  'same-files': {
    values: 'paths',
    byDefault: 'none',
    meaning: `The files and directories whose content, owner and mode must be the same on every node that could take over,
separated by spaces. A path may be a [pattern](readiness.md#equal-files), and one after \`!\` is left out. The files of a
systemd unit below \`/etc/systemd/system\` are always compared. Pacemaker has no such attribute.`,
    example: `${WEB} meta same-files="/etc/nginx /etc/ssl/shop"`,
  },
  'node-local': {
    values: 'boolean',
    byDefault: '`false`',
    meaning: `Declares that no other node uses the device of a filesystem resource, although it has the same name or
UUID there. Without it, the cluster refuses to clone a filesystem such as ext4 for writing, or to mount it by two
resources on different nodes. **On a shared disk, this attribute lets the cluster destroy the filesystem.** A clone of
\`ocf:heartbeat:Filesystem\` needs the parameter \`force_clones\` instead. Pacemaker has no such attribute.`,
    example: `primitive scratch Filesystem params device=/dev/nvme1n1 directory=/srv/scratch fstype=xfs \\
  meta node-local=true op monitor interval=20s`,
  },
  'unfenced-promotion': {
    values: 'boolean',
    byDefault: '`false`',
    meaning: `Lets the cluster promote a resource of \`ocf:linbit:drbd\` whose settings have [neither fencing nor quorum](../drbd.md#required-settings).
**A failover can then promote a disk that has missed writes.** Pacemaker has no such attribute, and always promotes.`,
    example: `primitive mirror ocf:linbit:drbd params drbd_resource=r0 op monitor interval=20s
clone mirrors mirror meta promotable=true notify=true unfenced-promotion=true`,
  },
  priority: {
    byDefault: '`0`',
    meaning: `Resources with a higher priority are placed first. If the nodes lack the [capacity](utilization.md) for all
resources, those with the lowest priority stay stopped.`,
    example: `${WEB} meta priority=10`,
  },
  critical: {
    byDefault: '`true`',
    meaning: `Whether a resource that this one is colocated with may be moved for its sake. If false, this resource stops when it
cannot run where the other one is. The value is the default of \`influence\` in the resource's
[colocations](constraints.md#colocation-constraints), and also applies to a member of a group.`,
    example: 'primitive stats systemd:collectd meta critical=false\ncolocation stats-with-web inf: stats web',
  },
  'allow-unhealthy-nodes': {
    byDefault: '`false`',
    meaning: `If true, a negative [health score](utilization.md#node-health) does not keep the resource off a node. Set it on the
resource that measures the health, so that it can also report the recovery.`,
    example:
      'primitive disk-health ocf:pacemaker:HealthSMART\nclone disk-checks disk-health meta allow-unhealthy-nodes=true',
  },
  'allow-migrate': {
    byDefault: '`false`',
    meaning: `If true, the cluster moves a healthy resource by [live migration](../virtual-machines.md) instead of stopping and
starting it. The agent must have the actions \`migrate_to\` and \`migrate_from\`.`,
    example:
      'primitive vm ocf:heartbeat:VirtualDomain params config=/srv/vm.xml \\\n  meta allow-migrate=true',
  },
};

/** Meta attributes that control the reaction to failures. */
export const FAILURE_META: AttributeDescriptions = {
  'migration-threshold': {
    values: 'integer or `INFINITY`',
    byDefault: 'none',
    meaning: `The number of failures on a node after which the resource is banned from that node. With the value 0, failed monitors
always restart it in place. Without a value, the resource moves when it is in a [crash loop](failure-handling.md#crash-loops).`,
    example: `${WEB} meta migration-threshold=3`,
  },
  'failure-timeout': {
    byDefault: '`0` (never)',
    meaning: `The time after the last failure on a node at which the fail count there expires. A ban that the failures caused
expires with it, so the resource may move back.`,
    example: `${WEB} meta migration-threshold=3 failure-timeout=10min`,
  },
  'start-retry-interval': {
    byDefault: '`0` (never)',
    meaning: `How long the cluster waits before it [tries again](failure-handling.md#failed-starts) to start a resource that has
failed on every node. The wait doubles after each attempt, up to a minute. \`holdfast cluster init\` sets the value \`10s\` in
\`rsc_defaults\`. A resource with \`guarantee=availability\` is retried after 1 to 30 seconds, unless the value is written as
\`0\`. Pacemaker has no such attribute.`,
    example: `${WEB} meta start-retry-interval=30s`,
  },
  'monitor-retries': {
    byDefault: '`0`',
    meaning: `How often a recurring monitor that has timed out is repeated before it counts as failed. A monitor that reports an
error is not repeated. \`holdfast cluster init\` sets the value 1 in \`rsc_defaults\`. Pacemaker has no such attribute.`,
    example: `${WEB} meta monitor-retries=2`,
  },
  'multiple-active': {
    byDefault: '`stop_start`',
    meaning: `What the cluster does when it finds the resource active on several nodes, for example after a start by hand.

- \`stop_start\` stops it everywhere, and then starts it on one node.
- \`stop_unexpected\` leaves it running on the node where it belongs, and stops it on the others.
- \`stop_only\` stops it everywhere, and does not start it in that transition.
- \`block\` does nothing until you stop the extra instances and run \`holdfast resource refresh\`.

If the attribute is not set for a systemd unit, the instance that the cluster has started keeps running, and only the others are stopped.`,
    example: `${WEB} meta multiple-active=stop_unexpected`,
  },
};

/** Meta attributes that say what must happen to a lost node before a resource fails over. */
export const FENCING_META: AttributeDescriptions = {
  guarantee: {
    values: '`exclusivity` or `availability`',
    byDefault: '`exclusivity`',
    meaning: `With \`exclusivity\`, the resource never runs twice, so a failover waits for quorum and fencing. With \`availability\`,
it fails over without either, and may run on both sides of a network partition. Only
[some resources](#limits-of-guaranteeavailability) can have that value. Pacemaker has no such attribute.`,
    example:
      'primitive web-ip ocf:holdfast:vip params ip=192.0.2.10 cidr_netmask=24 \\\n  meta guarantee=availability',
  },
  requires: {
    values: '`fencing` or `unfencing`',
    byDefault: '`fencing`',
    meaning: `The kind of fencing after which the resource may fail over. With \`fencing\`, the lost node must have been powered off
or reset. With \`unfencing\`, it is enough that a [fabric device](../fencing.md#fence-by-storage-or-network) has cut the node off.
Such a resource starts on a node only after that node has been unfenced. Pacemaker's values \`nothing\` and \`quorum\` have no effect.`,
    example: `${WEB} meta requires=unfencing`,
  },
  provides: {
    values: '`unfencing` or `power`',
    byDefault: 'none',
    meaning: `\`unfencing\` marks a fence device as a fabric device, which cuts a node off from storage or a network
and leaves it running. The cluster calls the device's \`on\` action to let a node back in. \`power\` says that
the agent stops the host. A device must have one of the two unless Holdfast knows its agent.`,
    example:
      'primitive disks stonith:fence_scsi params devices=/dev/sdb pcmk_host_list="n1 n2 n3" \\\n  meta provides=unfencing',
  },
};

/** Meta attributes of groups. */
export const GROUP_META: AttributeDescriptions = {
  collocated: {
    values: 'boolean',
    byDefault: '`true`',
    meaning: `If false, the members may run on different nodes. They still start in order. To keep them together and start them in
any order, set [\`ordered=false\`](#ordered) instead.`,
    example: 'group mail mail-filter mail-server meta collocated=false',
  },
};

/** Meta attributes of clones. */
export const CLONE_META: AttributeDescriptions = {
  'clone-max': {
    byDefault: 'the number of nodes',
    meaning: 'The number of instances in the whole cluster.',
    example: 'clone caches cache meta clone-max=2',
  },
  'clone-node-max': {
    byDefault: '`1`',
    meaning: `The largest number of instances on one node. A value above 1 needs a unique clone, and makes \`globally-unique\` default
to true.`,
    example: UNIQUE,
  },
  'globally-unique': {
    byDefault: '`false`',
    meaning: `If false, the clone is *anonymous*: its instances are interchangeable, and a node runs at most one. If true, the clone
is *unique*: each instance has a number, which the agent finds in \`OCF_RESKEY_CRM_meta_clone\`. The agent must use that number to
tell the instances apart. Only OCF agents and fence devices can be unique.`,
    example: 'clone workers worker meta globally-unique=true clone-max=3',
  },
  'clone-min': {
    byDefault: '`0`',
    meaning: `The number of instances that must be able to run before a resource that is ordered after the clone may start. Use it for
a service that works only with a majority of its instances.`,
    example: 'clone caches cache meta clone-min=2\norder caches-before-web Mandatory: caches web',
  },
  interleave: {
    byDefault: '`false`',
    meaning: `Applies when this clone is ordered after another clone. If false, each instance waits for all instances of the other
clone, and a restart of one of those restarts this clone everywhere. If true, each instance depends only on the
instance on its own node, which is usually what you want.`,
    example:
      'primitive proxy systemd:haproxy\nclone proxies proxy meta interleave=true\norder caches-before-proxies Mandatory: caches proxies',
  },
  ordered: {
    byDefault: '`false` for clones, `true` for groups',
    meaning: `If true, the instances of a clone start and stop one after another instead of in parallel. On a group, the value false
lets the members start and stop in parallel.`,
    example: 'clone caches cache meta ordered=true',
  },
  notify: {
    byDefault: '`false`',
    meaning: `If true, the cluster calls the agent's \`notify\` action on the active instances before and after any instance starts,
stops or changes its role. Set it if the agent's documentation asks for it.`,
    example: 'clone dbs db meta promotable=true notify=true',
  },
  promotable: {
    byDefault: '`false`',
    meaning: `If true, the instances start in the role \`Unpromoted\`, and the cluster promotes the one with the highest promotion
score. The agent must have the actions \`promote\` and \`demote\`, and must set those scores.`,
    example: 'clone dbs db meta promotable=true',
  },
  'promoted-max': {
    byDefault: '`1`',
    meaning: `The largest number of promoted instances in the cluster. Raise it only for a service that supports several primaries.`,
    example: 'clone dbs db meta promotable=true promoted-max=2',
    oldName: 'master-max',
  },
  'promoted-node-max': {
    byDefault: '`1`',
    meaning: 'The largest number of promoted instances on one node. It matters only for a unique clone.',
    example: `${UNIQUE} \\\n  promotable=true promoted-max=4 promoted-node-max=2`,
    oldName: 'master-node-max',
  },
};

/** Attributes of an `op`. */
export const OPERATION_ATTRIBUTES: AttributeDescriptions = {
  interval: {
    byDefault: '`0`',
    meaning: `The time between two runs of a recurring operation. With 0, the operation does not recur. Two monitors of one resource
must have different intervals.`,
    example: `${WEB} op monitor interval=10s`,
  },
  timeout: {
    byDefault:
      '`20s`, but for the stop of a `systemd:` resource [the time that its unit needs](systemd.md#the-timeout-of-a-stop)',
    meaning: `How long the operation may run. After that, the cluster kills the agent and counts the operation as failed. A probe
without its own timeout uses that of the monitor with the shortest interval. \`holdfast agent show AGENT\` prints the timeouts that
an agent recommends.`,
    example: `${WEB} op start timeout=60s op stop timeout=2min`,
  },
  'on-fail': {
    values: '`restart`, `stop`, `block`, `ignore`, `demote`, `standby` or `fence`',
    byDefault: '`restart`; for a stop, `fence` or `block`',
    meaning: `What the cluster does when the operation fails. [Failure handling](failure-handling.md#reactions-to-a-failure) describes
each value.`,
    example: `${WEB} op monitor interval=10s on-fail=stop`,
  },
  role: {
    values: '`Started`, `Stopped`, `Promoted` or `Unpromoted`',
    byDefault: '`Started` or `Unpromoted`',
    meaning: `The role in which a recurring monitor runs. A promoted instance is checked only by a monitor with \`role=Promoted\`, or
by its default monitor. A monitor with \`role=Stopped\` runs on the nodes where the resource should be stopped, and so detects a start by hand.`,
    example:
      'primitive db ocf:pacemaker:Stateful \\\n  op monitor interval=10s role=Unpromoted \\\n  op monitor interval=5s role=Promoted\n' +
      'clone dbs db meta promotable=true',
  },
  enabled: {
    byDefault: '`true`',
    meaning: `If false, the cluster ignores this definition. That pauses a recurring monitor, and turns off the default monitors
of the resource. It does not prevent a start or a stop.`,
    example: `${WEB} op monitor interval=10s enabled=false`,
  },
  'start-delay': {
    byDefault: '`0`',
    meaning: `How long the operation waits before it runs. For a recurring monitor, only the first run waits, which gives a service time
to warm up. While a node shuts down or a ticket is revoked, only starts and promotions are delayed.`,
    example: `${WEB} op monitor interval=10s start-delay=1min`,
  },
  'interval-origin': {
    values: 'time in ISO 8601 format',
    byDefault: 'none',
    meaning: `Makes a recurring monitor run at this time plus multiples of its interval. A time without an offset is in UTC. The
attribute cannot be combined with \`start-delay\`. The second monitor of this example runs every day at 02:00 UTC.`,
    example: `${WEB} op monitor interval=10s \\\n  op monitor interval=24h interval-origin=2026-01-01T02:00:00Z`,
  },
};

/** Attributes of a resource set. */
export const SET_DESCRIPTIONS: AttributeDescriptions = {
  sequential: {
    byDefault: '`true`',
    meaning: `Whether the constraint also applies among the members of the set. Round brackets set it to false.`,
    example: 'order disks-before-app Mandatory: ( disk1 disk2 sequential=false ) app',
  },
  'require-all': {
    byDefault: '`true`',
    meaning: `In an order constraint, whether the next set needs all members of this one. If false, one started member is enough. Square
brackets set both this attribute and \`sequential\` to false.`,
    example: 'order disks-before-app Mandatory: ( disk1 disk2 require-all=false ) app',
  },
  action: {
    byDefault: '`start`',
    meaning: `In an order constraint, the action of the members that is ordered. You can also write it after each member, as in
\`dbs:promote\`.`,
    example: 'order promote-first Mandatory: ( dbs action=promote ) ( app web )',
  },
  role: {
    values: '`Started`, `Promoted` or `Unpromoted`',
    byDefault: 'any role',
    meaning: `In the other constraints, the role of the members to which the constraint applies. You can also write it after each
member, as in \`dbs:Promoted\`.`,
    example: 'colocation with-primary inf: ( app web ) ( dbs role=Promoted )',
  },
  ordering: {
    byDefault: '`group`',
    meaning: `The direction of a sequential set in a colocation with a positive score. With \`group\`, each member follows the one
before it, as in a group. With \`listed\`, each member follows the one after it.`,
    example: 'colocation stack inf: web app disk1 ordering=listed',
  },
  score: {
    byDefault: 'that of the constraint',
    meaning: `In a colocation, the score among the members of this set. In a location, the score of the members on the node. It can be
written only in XML.`,
    example: `xml <rsc_colocation id="spread"> \\
  <resource_set id="spread-set" score="-100"> \\
    <resource_ref id="app"/> <resource_ref id="reports"/> \\
  </resource_set> </rsc_colocation>`,
  },
  kind: {
    byDefault: 'that of the constraint',
    meaning:
      'In an order constraint, the kind of the order among the members of this set. It can be written only in XML.',
    example: `xml <rsc_order id="one-by-one"> \\
  <resource_set id="one-by-one-set" kind="Serialize"> \\
    <resource_ref id="disk1"/> <resource_ref id="disk2"/> \\
  </resource_set> </rsc_order>`,
  },
};
