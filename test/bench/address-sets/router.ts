import type { Machine } from '../../harness/namespaces/machine.ts';
import type { Switch } from '../../harness/rack/switch.ts';

/** The client networks. Each has an interface `netN` on the routers, and a bridge `netN` in the switch. */
const NETWORKS = [0, 1, 2, 3, 4, 5, 6, 7];

export interface RouterAddress {
  readonly ip: string;
  readonly network: number;
}

/** Returns addresses that alternate between the families and the networks. Each network's first of IPv6 is fe80::1. */
export function routerAddresses(count: number): RouterAddress[] {
  return Array.from({ length: count }, (_, at) => {
    const network = (at >> 1) % NETWORKS.length;
    const number = Math.floor(at / (2 * NETWORKS.length)) + 1;
    const ipv6 = number === 1 ? 'fe80::1' : `fd00:${network + 1}::${number}`;
    return { ip: at % 2 === 0 ? `10.80.${network}.${number}` : ipv6, network };
  });
}

/**
 * Returns the keepalived file of a router: one sync group, with an instance for each network and family. The highest
 * priorities give keepalived its shortest failover for a detection timeout.
 */
export function keepalivedFile(
  addresses: readonly RouterAddress[],
  rank: number,
  detectionMs: number,
): string {
  const instances = Map.groupBy(addresses, ({ ip, network }) => `net${network}_${ip.includes(':') ? 6 : 4}`);
  const blocks = [...instances].map(
    ([name, own], at) => `vrrp_instance ${name} {
  state BACKUP
  interface ${name.split('_')[0]}
  virtual_router_id ${at + 1}
  priority ${254 - rank}
  advert_int ${(detectionMs / 3000).toFixed(2)}
  virtual_ipaddress {
${own.map(({ ip }) => `    ${ip}/${ip.includes(':') ? 64 : 24}`).join('\n')}
  }
}`,
  );
  const group = `vrrp_sync_group router {\n  group {\n    ${[...instances.keys()].join('\n    ')}\n  }\n}`;
  return ['global_defs {\n  vrrp_version 3\n}', ...(instances.size > 1 ? [group] : []), ...blocks, ''].join(
    '\n',
  );
}

/** Creates the client networks, with the client on each. */
export function createNetworks(network: Switch): Promise<unknown> {
  return inSwitch(network, (at) => [
    `link add net${at} address 02:80:00:00:0${at}:fe up type bridge forward_delay 0 mcast_snooping 0`,
    ...ownAddresses(at, 254),
  ]);
}

/** Gives a router that has just been powered on its interfaces. */
export async function plugIn(network: Switch, node: Machine, rank: number): Promise<void> {
  await inSwitch(network, (at) => [
    `link add ${portOf(node, at)} up master net${at} type veth peer name net${at} ` +
      `address 02:80:00:00:0${at}:0${rank} netns ${node.pid}`,
  ]);
  const commands = NETWORKS.flatMap((at) => [`link set net${at} up`, ...ownAddresses(at, 201 + rank)]);
  // Trackers read the state of a link from sysfs. keepalived cannot start while a link-local address is tentative.
  const prepare =
    'mount -t sysfs sysfs /sys; for each in /proc/sys/net/ipv6/conf/*; do echo 0 > $each/accept_dad; done';
  await node.script(`${prepare}; ${BATCH}`, 'sh', ...commands);
}

/** Applies `ip link VERB PORT REST` to all switch ports of a router. */
export function changePorts(network: Switch, node: Machine, verb: string, rest = ''): Promise<unknown> {
  return inSwitch(network, (at) => [`link ${verb} ${portOf(node, at)} ${rest}`]);
}

export function portOf({ name }: Machine, network: number): string {
  return `${name}-net${network}`;
}

const BATCH = 'printf "%s\\n" "$@" | ip -batch -';

function inSwitch(network: Switch, commandsOf: (network: number) => string[]): Promise<unknown> {
  return network.run('sh', '-c', BATCH, 'sh', ...NETWORKS.flatMap(commandsOf));
}

function ownAddresses(network: number, host: number): string[] {
  return [
    `address add 10.80.${network}.${host}/24 dev net${network}`,
    `address add fd00:${network + 1}::${host}/64 dev net${network} nodad`,
  ];
}
