// How each product is set up and operated. Only the tuned peers change a default of their timing.
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ControlClient, DEFAULT_SOCKET } from '../../../packages/libraries/client/src/index.ts';
import { cibOf, corosyncConf, startPacemaker } from '../../harness/products/pacemaker-machines.ts';
import { bmcParameters } from '../../harness/rack/bmc.ts';
import { VIRTUAL_IP } from '../../harness/rack/rack.ts';
import { addressOf, CLIENT_ADDRESS } from '../../harness/rack/switch.ts';
import { WatchdogDevice } from '../../harness/rack/watchdog-device.ts';
import { run } from '../../harness/run-command.ts';
import { until } from '../../harness/timing.ts';
import type { Host, Hosts } from './hosts.ts';

/** All strings are shell commands. */
export interface Product {
  setUp(hosts: Hosts): Promise<void>;
  /** Whether all nodes take part and nothing is left to do. May throw otherwise. */
  isWhole(hosts: Hosts): Promise<boolean>;
  /** Prints the PID of the process that sends the heartbeats, and of the one that manages the resources. */
  readonly daemons: { readonly heartbeats: string; readonly manager: string };
  readonly reboot: string;
  /** What a person tries first on each host, before `cleanUp`. */
  readonly restart: string;
  /** Lets a host run the service again once its configuration is repaired. */
  readonly cleanUp: string;
  /** The operator's command after the carrier has returned. */
  readonly afterCarrierLoss?: string;
  /** Each change, and then its reversal. */
  readonly changes: Readonly<Record<'second address' | 'check timeout', readonly [string, string]>>;
  /** Whether a change must be made on every host. */
  readonly isConfiguredPerHost?: true;
}

const SECOND_ADDRESS = addressOf('public', 101);
const MONITOR = 'op monitor interval=10s timeout=20s';

/** The configuration of examples/hot-standby, which both cluster managers read. */
function hotStandby(
  { machines }: Hosts,
  addressAgent: string,
  { firstDevice = '', everyDevice = '', monitor = MONITOR } = {},
): string {
  const devices = machines.map(({ name }, at) => {
    const parameters = Object.entries(bmcParameters(at + 1)).map((pair) => pair.join('='));
    return `primitive power-${name} stonith:fence_ipmilan params pcmk_host_list=${name} ${parameters.join(' ')} \
${everyDevice} ${at === 0 ? firstDevice : ''} op monitor interval=5min timeout=60s`;
  });
  return `${devices.join('\n')}
primitive address ${addressAgent} params ip=${VIRTUAL_IP} cidr_netmask=24 ${MONITOR}
primitive server systemd:nginx ${monitor} op start timeout=100s op stop timeout=100s
group service address server
`;
}

function changesWith(program: string, addressAgent: string, remove: string): Product['changes'] {
  const timeout = (from: number, to: number) =>
    `${program} configure show server | sed s/timeout=${from}s/timeout=${to}s/ > server.crm &&
     ${program} configure load update server.crm`;
  return {
    'second address': [
      `${program} configure primitive second ${addressAgent} params ip=${SECOND_ADDRESS} cidr_netmask=24 ${MONITOR}`,
      remove,
    ],
    'check timeout': [timeout(20, 30), timeout(30, 20)],
  };
}

const mainPid = (unit: string) => `systemctl show --value --property MainPID ${unit}`;
const dropIn = (unit: string, setting: string) =>
  `printf '[Service]\\n${setting}\\n' | install -D -m 644 /dev/stdin /etc/systemd/system/${unit}.service.d/bench.conf &&
   systemctl daemon-reload`;
const first = ({ machines }: Hosts) => machines[0] as Host;

const WATCHDOG_SECONDS = WatchdogDevice.timeoutMs / 1000;

/** The steps of docs/fencing.md. */
async function enableWatchdogs(hosts: Hosts): Promise<void> {
  for (const host of hosts.machines) {
    await host.type(`sed -i '1a "watchdog": "${WatchdogDevice.path}",' /etc/holdfast/holdfast.json &&
      systemctl restart holdfastd`);
    await until('its return', 120_000, () => host.type(`holdfast status --wait ${host.name}=online`));
  }
  await first(hosts).type(`holdfast configure property fencing-watchdog-timeout=${WATCHDOG_SECONDS}s`);
}

function holdfast(configure: (hosts: Hosts) => string): Product {
  return {
    async setUp(hosts) {
      const [founder, ...others] = hosts.machines as [Host, ...Host[]];
      await founder.type(`holdfast cluster init --name bench --address ${addressOf('link0', 1)}`);
      await founder.type('holdfast cluster token --machines 2 > /mnt/shared/token');
      for (const host of others) await host.type('holdfast cluster join < /mnt/shared/token');
      if (hosts.hasWatchdogs) await enableWatchdogs(hosts);
      await founder.type(configure(hosts));
    },
    async isWhole(hosts) {
      const client = new ControlClient({ socketPath: `/proc/${first(hosts).pid}/root${DEFAULT_SOCKET}` });
      const { nodes, transition, resources } = await client.status({ timeoutMs: 5000 });
      const isBusy = transition?.state === 'computing' || transition?.state === 'running';
      const takesPart = nodes.every(({ state, voter, standby }) => state === 'online' && voter && !standby);
      return takesPart && !isBusy && resources.every(({ role }) => role !== 'Stopped');
    },
    daemons: { heartbeats: mainPid('holdfastd'), manager: mainPid('holdfastd') },
    reboot: 'holdfast node drain -- systemctl reboot',
    restart: 'systemctl start holdfastd; holdfast node drain --clear',
    cleanUp: 'holdfast resource cleanup',
    changes: changesWith('holdfast', 'ocf:holdfast:vip', 'holdfast configure delete second --yes'),
  };
}

export const HOLDFAST = holdfast((hosts) => {
  writeFileSync(join(hosts.shared, 'cluster.crm'), hotStandby(hosts, 'ocf:holdfast:vip'));
  return 'holdfast configure load /mnt/shared/cluster.crm';
});

/** The command of docs/floating-ip.md. */
export const HOLDFAST_WITHOUT_FENCING = holdfast(
  () => `holdfast example hot-standby --set address=${VIRTUAL_IP} --set unit=nginx \
--set guarantee=availability --load`,
);

interface PacemakerTiming {
  readonly totem: Readonly<Record<string, number>>;
  readonly link: Readonly<Record<string, number>>;
  readonly monitor: string;
  /** The resource that notices a lost client network, and sets the attribute `connected`. */
  readonly connectivity: string;
  /** Without a delay, two nodes may fence each other at the same time. */
  readonly delaySeconds: number;
  readonly everyDevice: string;
}

/** Sets up `sbd` without a disk, which is how Pacemaker uses a watchdog. Returns the statements for it. */
async function enableSbd({ machines, shared }: Hosts): Promise<string> {
  const source = join(import.meta.dirname, 'watchdog_ioctl.c');
  await run('gcc', ['-shared', '-fPIC', '-o', join(shared, 'watchdog_ioctl.so'), source], 60_000);
  // A flush would write out the file systems of the whole machine.
  const settings = `SBD_WATCHDOG_DEV=${WatchdogDevice.path} SBD_WATCHDOG_TIMEOUT=${WATCHDOG_SECONDS} \
SBD_TIMEOUT_ACTION=noflush,reboot SBD_MOVE_TO_ROOT_CGROUP=no`;
  for (const host of machines)
    await host.type(`printf '%s\\n' ${settings} >> /etc/default/sbd &&
      ${dropIn('sbd', 'Environment=LD_PRELOAD=/mnt/shared/watchdog_ioctl.so')} && systemctl enable sbd`);
  return `primitive watchdog stonith:fence_watchdog
fencing_topology ${machines.map(({ name }) => `${name}: power-${name} watchdog`).join(' ')}
property fencing-watchdog-timeout=${2 * WATCHDOG_SECONDS}
`;
}

const pacemaker = ({
  totem,
  link,
  monitor,
  connectivity,
  delaySeconds,
  everyDevice,
}: PacemakerTiming): Product => ({
  async setUp(hosts) {
    const count = hosts.machines.length;
    const write = (name: string, text: string) => writeFileSync(join(hosts.shared, name), text);
    write(
      'corosync.conf',
      corosyncConf(count, {
        links: ['link0'],
        totem: { cluster_name: 'bench', transport: 'knet', ...totem, interface: { linknumber: 0, ...link } },
        quorum: count === 2 ? { two_node: 1 } : {},
        logging: { to_syslog: 'yes' },
      }),
    );
    // Pacemaker would throttle a node by the load of the whole machine.
    const properties = { 'cluster-name': 'bench', 'load-threshold': '10000%' };
    write('cib.xml', cibOf(count, '', '', { properties, defaults: '' }));
    const firstDevice = count === 2 ? `pcmk_delay_base=${delaySeconds}s` : '';
    write(
      'cluster.crm',
      `${hotStandby(hosts, 'ocf:heartbeat:IPaddr2', { firstDevice, everyDevice, monitor })}
primitive uplink ${connectivity} op start timeout=60s
clone uplinks uplink
location reachable service rule -inf: not_defined connected or connected lt 1
rsc_defaults resource-stickiness=100
${hosts.hasWatchdogs ? await enableSbd(hosts) : ''}`,
    );
    await startPacemaker(hosts.machines);
    await first(hosts).type(`until crm_mon -1 | grep -q 'DC: m'; do sleep 1; done
      crm --force configure load update /mnt/shared/cluster.crm`);
  },
  async isWhole(hosts) {
    const status = await first(hosts).exec('crm_mon', '-1', '--output-as=xml');
    const online = status.match(/<node name="\S+" id="\d+" online="true" standby="false"/g) ?? [];
    const leader = /<current_dc [^>]*name="(\w+)"/.exec(status)?.[1];
    if (!leader || online.length < hosts.machines.length || /pending="true"|active="false"/.test(status))
      return false;
    return (await first(hosts).type(`crmadmin -t 5 -S ${leader}`)).includes('S_IDLE');
  },
  daemons: { heartbeats: mainPid('corosync'), manager: 'pidof pacemaker-controld' },
  reboot: 'crm_standby --lifetime reboot -v on && crm_resource --wait && systemctl reboot',
  restart: 'systemctl start pacemaker',
  cleanUp: 'crm_resource --cleanup',
  // Without a carrier, the monitor of `IPaddr2` can report "not installed", which bans the address from that node.
  afterCarrierLoss: 'crm_resource --cleanup --resource address',
  changes: changesWith(
    'crm --force',
    'ocf:heartbeat:IPaddr2',
    'crm --wait resource stop second && crm configure delete second',
  ),
});

export const PACEMAKER = pacemaker({
  totem: {},
  link: {},
  monitor: MONITOR,
  connectivity: `ocf:pacemaker:ping params name=connected host_list=${CLIENT_ADDRESS} op monitor interval=10s timeout=60s`,
  delaySeconds: 5,
  everyDevice: '',
});

/** The token and the consensus timeout add up to 5.9 s, and a link that returns within that time is used at once. */
export const TUNED_PACEMAKER = pacemaker({
  totem: { token: 2700, token_coefficient: 0, token_retransmits_before_loss_const: 20 },
  link: { knet_ping_interval: 200, knet_ping_timeout: 6000, knet_pong_count: 1 },
  monitor: 'op monitor interval=1s timeout=20s',
  connectivity:
    'ocf:heartbeat:ethmonitor params name=connected interface=eth2 link_status_only=true repeat_count=1 ' +
    'op monitor interval=1s timeout=60s',
  delaySeconds: 2,
  everyDevice: 'pcmk_reboot_retries=1',
});

/**
 * The highest priorities give keepalived its shortest failover. Without `vrrp_higher_prio_send_advert`, the
 * remaining master may not announce the address when a partition ends.
 */
const keepalivedConf = (priority: number, timing: string) => `global_defs {
  script_user root
  enable_script_security
  vrrp_higher_prio_send_advert true
}
vrrp_script nginx {
  script "/usr/bin/pgrep -x nginx"
  timeout 20
}
vrrp_instance web {
  interface eth2
  virtual_router_id 77
  priority ${priority}
  ${timing}
  virtual_ipaddress {
    ${VIRTUAL_IP}/24
  }
  track_script {
    nginx
  }
}
`;

const edit = (script: string) =>
  `sed -i '${script}' /etc/keepalived/keepalived.conf && systemctl reload keepalived`;
/** keepalived's main process starts this one again. Nothing would restart the main process. */
const VRRP_PROCESS = 'cat /run/vrrp.pid';

const keepalived = (timing: string): Product => ({
  async setUp({ machines, shared }) {
    for (const [at, host] of machines.entries()) {
      writeFileSync(join(shared, 'keepalived.conf'), keepalivedConf(254 - at, timing));
      await host.type(`install -m 644 /mnt/shared/keepalived.conf /etc/keepalived/
        ${dropIn('nginx', 'Restart=on-failure')} && systemctl enable --now nginx keepalived`);
    }
  },
  /** The first host takes the address back whenever it can. */
  async isWhole(hosts) {
    for (const host of hosts.machines) await host.type('pgrep -x nginx && pgrep -x keepalived');
    return (await first(hosts).exec('ip', 'address')).includes(` ${VIRTUAL_IP}/`);
  },
  daemons: { heartbeats: VRRP_PROCESS, manager: VRRP_PROCESS },
  reboot: 'systemctl stop keepalived && sleep 1 && systemctl reboot',
  restart: 'systemctl start keepalived',
  cleanUp: 'systemctl reset-failed nginx; systemctl start nginx',
  changes: {
    'second address': [edit(`/${VIRTUAL_IP}/a ${SECOND_ADDRESS}/24`), edit(`/${SECOND_ADDRESS}/d`)],
    'check timeout': [edit('s/timeout 20/timeout 30/'), edit('s/timeout 30/timeout 20/')],
  },
  isConfiguredPerHost: true,
});

export const KEEPALIVED = keepalived('');
/** Three of these intervals are Holdfast's detection time. */
export const TUNED_KEEPALIVED = keepalived('version 3\n  advert_int 0.33');
