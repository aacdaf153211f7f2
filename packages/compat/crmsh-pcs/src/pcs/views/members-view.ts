import { isIP } from 'node:net';
import type { DaemonReport } from '@holdfast/client';
import { hostOfAddress } from '@holdfast/model';
import { indented } from './view-formatting.ts';

/** Formats pcs output from the local daemon's report. `idOf` returns the number of a node. */
export type MembersView = (daemon: DaemonReport, idOf: (node: string) => string) => string[];

const TRANSPORT = 'tcp';
const ADDRESS_TYPES: Readonly<Record<number, string>> = { 0: 'FQDN', 4: 'IPv4', 6: 'IPv6' };

/** Formats `cluster config`, which shows the nodes and their addresses. */
export const membersView: MembersView = (daemon, idOf) => [
  `Cluster Name: ${daemon.clusterName}`,
  `Cluster UUID: ${daemon.clusterUuid}`,
  `Transport: ${TRANSPORT}`,
  'Nodes:',
  ...nodesOf(daemon, idOf).flatMap(({ name, nodeid, addrs }) => {
    const links = addrs.map(({ link, addr }) => `Link ${link} address: ${addr}`);
    return indented([`${name}:`, ...indented([...links, `nodeid: ${nodeid}`])]);
  }),
];

/** Formats `cluster config --output-format=json`. Corosync's options have no equivalent, so they are empty. */
export const membersJsonView: MembersView = (daemon, idOf) => [
  JSON.stringify({
    cluster_name: daemon.clusterName,
    cluster_uuid: daemon.clusterUuid,
    transport: TRANSPORT.toUpperCase(),
    totem_options: {},
    transport_options: {},
    compression_options: {},
    crypto_options: {},
    nodes: nodesOf(daemon, idOf),
    links_options: {},
    quorum_options: {},
    quorum_device: null,
  }),
];

function nodesOf({ reach = [] }: DaemonReport, idOf: (node: string) => string) {
  const sorted = reach.toSorted((a, b) => (a.name < b.name ? -1 : 1));
  return sorted.map(({ name, addresses }) => ({
    name,
    nodeid: idOf(name),
    addrs: addresses.map((address, link) => {
      const addr = hostOfAddress(address);
      return { addr, link: String(link), type: ADDRESS_TYPES[isIP(addr)] };
    }),
  }));
}
