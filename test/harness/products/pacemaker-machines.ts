import type { SystemdContainer } from '../containers/systemd-cluster.ts';
import { addressOf, type Network } from '../rack/switch.ts';
import { until } from '../timing.ts';

/** `dc-deadtime` is shortened from Pacemaker's default of 20 s, because all nodes are already up. */
const OPTIONS = {
  'stonith-enabled': 'true',
  'no-quorum-policy': 'stop',
  'dc-deadtime': '2s',
  'cluster-name': 'shop',
};

interface CorosyncSection {
  readonly [key: string]: string | number | CorosyncSection;
}

interface CorosyncSettings {
  readonly links: readonly Network[];
  readonly totem: CorosyncSection;
  readonly quorum?: CorosyncSection;
  readonly logging: CorosyncSection;
}

/** The token timeout is long because a busy host may stall for seconds, and Pacemaker would then fence a node. */
const GENEROUS_COROSYNC: CorosyncSettings = {
  links: ['link0', 'link1'],
  totem: { cluster_name: 'shop', transport: 'knet', token: 6000, token_coefficient: 0 },
  logging: { to_syslog: 'yes' },
};

/** Returns `corosync.conf` for nodes m1, m2 ... */
export function corosyncConf(count: number, { links, totem, quorum, logging } = GENEROUS_COROSYNC): string {
  const section = (name: string, values: CorosyncSection, indent = ''): string => {
    const lines = Object.entries(values).map(([key, value]) =>
      typeof value === 'object' ? section(key, value, `${indent}  `) : `${indent}  ${key}: ${value}\n`,
    );
    return `${indent}${name} {\n${lines.join('')}${indent}}\n`;
  };
  const nodes = Array.from({ length: count }, (_, at) => {
    const rings = links.map((link, ring) => [`ring${ring}_addr`, addressOf(link, at + 1)]);
    return section('node', { name: `m${at + 1}`, nodeid: at + 1, ...Object.fromEntries(rings) }, '  ');
  });
  return [
    section('totem', { version: 2, ...totem }),
    `nodelist {\n${nodes.join('')}}\n`,
    section('quorum', { provider: 'corosync_votequorum', ...quorum }),
    section('logging', logging),
    section('system', { move_to_root_cgroup: 'no' }),
  ].join('');
}

const OP_DEFAULTS = `<op_defaults><meta_attributes id="op">
<nvpair id="op-t" name="timeout" value="60s"/></meta_attributes></op_defaults>`;

/** Returns a CIB with these resources and constraints, as Pacemaker stores it on disk. */
export function cibOf(
  count: number,
  resources: string,
  constraints: string,
  { properties, defaults }: { properties: Readonly<Record<string, string>>; defaults: string } = {
    properties: OPTIONS,
    defaults: OP_DEFAULTS,
  },
): string {
  const options = Object.entries(properties).map(
    ([name, value]) => `<nvpair id="o-${name}" name="${name}" value="${value}"/>`,
  );
  const nodes = Array.from({ length: count }, (_, at) => `<node id="${at + 1}" uname="m${at + 1}"/>`);
  return `<cib crm_feature_set="3.16.1" validate-with="pacemaker-3.9" admin_epoch="0" epoch="1" num_updates="0">
<configuration>
<crm_config><cluster_property_set id="cib-bootstrap-options">${options.join('\n')}</cluster_property_set></crm_config>
<nodes>${nodes.join('')}</nodes>
<resources>
${resources}
</resources>
<constraints>
${constraints}
</constraints>
${defaults}
</configuration><status/></cib>`;
}

/** Masks the SysRq files. Pacemaker uses them to self-fence, and they would reset the real host. */
const MASK_SYSRQ = `[Service]
ExecStartPre=sh -c "! test -e /proc/sysrq-trigger || mount --bind /dev/null /proc/sysrq-trigger"
ExecStartPre=sh -c "! test -e /proc/sys/kernel/sysrq || mount --bind /dev/null /proc/sys/kernel/sysrq"
`;

/**
 * Starts Corosync and Pacemaker on booted hosts, with the files in their shared directory. Pacemaker starts only once
 * Corosync sees all nodes, because it would fence a late one.
 */
export async function startPacemaker(machines: readonly SystemdContainer[]): Promise<void> {
  await Promise.all(machines.map(startCorosync));
  const hasAll = async (machine: SystemdContainer) =>
    (await machine.type('corosync-quorumtool -s; true')).includes(`Total votes:      ${machines.length}`);
  for (const each of machines) await until('every machine in Corosync', 60_000, () => hasAll(each));
  const start = 'systemctl enable --now pacemaker || { journalctl -u pacemaker -n 30 -o cat; false; }';
  await Promise.all(machines.map((machine) => machine.type(start)));
}

async function startCorosync(machine: SystemdContainer): Promise<void> {
  await machine.type(`
set -e
mkdir -p /etc/systemd/system/pacemaker.service.d
printf '%s' '${MASK_SYSRQ}' > /etc/systemd/system/pacemaker.service.d/covered.conf
install -m 644 /mnt/shared/corosync.conf /etc/corosync/corosync.conf
rm -rf /var/lib/pacemaker/cib/*
install -o hacluster -g haclient -m 600 /mnt/shared/cib.xml /var/lib/pacemaker/cib/cib.xml
systemctl daemon-reload
systemctl enable --now corosync`);
}
