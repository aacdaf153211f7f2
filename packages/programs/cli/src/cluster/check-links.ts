import type { MachineReport, NodeReport } from '@holdfast/client';
import { listed } from '@holdfast/health';
import { ipv4Network } from '@holdfast/model';
import { type CheckInput, type Finding, finding, good, listOf } from './finding.ts';

const ADD_LINK =
  'on one node at a time, list two "links" in /etc/holdfast/holdfast.json and restart the daemon; ' +
  'then run for each node: holdfast node address NODE IP IP';

export function checkAddresses({ status, machines: { machines } }: CheckInput): Finding[] {
  return machines.flatMap(({ node, unrecordedAddresses: own }): Finding[] => {
    if (!own) return [];
    const recorded =
      status.nodes.find(({ name }) => name === node)?.addresses?.join(', ') ?? 'another address';
    const text = `${node} is at ${own.join(', ')}, but the cluster contacts it at ${recorded}`;
    const action = `correct "links" in its settings, or run: holdfast node address ${node} ${own.join(' ')}`;
    return [finding('ADDRESS_OUTDATED', text, action)];
  });
}

/** Names the addresses of a node that does not answer at any of them, because it may have moved. */
function unreachableNode({ name, addresses: recorded, pendingAddresses }: NodeReport): Finding {
  const text = `${name} is unreachable on all links`;
  const addresses = pendingAddresses ?? recorded;
  const action = `if it is no longer at ${addresses?.join(', ')}: holdfast node address ${name} ADDRESS`;
  return finding('LINK_DOWN', text, addresses ? action : null);
}

/** Unlike the status, this also judges the links without quorum, and says at which end a fault is likely to be. */
export function checkLinks({ status, machines }: CheckInput): Finding[] {
  const others = status.nodes.filter(({ state, links }) => state === 'online' && links.length > 0);
  // Link states are from the viewpoint of one node, usually the leader, whichever node served the request.
  const observer = status.nodes.find(({ state, links }) => state === 'online' && links.length === 0)?.name;
  const downByLink = new Map<number, string[]>();
  for (const { name, links } of others)
    for (const { link, up } of links) if (!up) downByLink.set(link, [...(downByLink.get(link) ?? []), name]);
  const linkProblems = [...downByLink].flatMap(([link, names]): Finding[] => {
    // If this link is down to every peer, the fault is in the observing node's own connection.
    const isOwn = observer !== undefined && names.length > 1 && names.length === others.length;
    const texts = isOwn
      ? [`${observer} cannot reach any other node on link ${link}`]
      : names.map((name) => `${name} is unreachable on link ${link}`);
    const where = isOwn ? 'on all nodes' : `on that node and on ${observer ?? 'the leader'}`;
    const action =
      `check the cable and the address, and that TCP port 7420 is open ${where}` +
      firewallAdvice(machines.machines);
    return texts.map((text) => finding('LINK_DOWN', text, action));
  });
  const unreachable = status.nodes
    .filter(({ state, links }) => state !== 'online' && links.length > 0 && !links.some(({ up }) => up))
    .map(unreachableNode);
  if (linkProblems.length + unreachable.length > 0) return [...linkProblems, ...unreachable];
  const least = Math.min(...others.map(({ links }) => links.length));
  if (others.length === 0) return [];
  // The links to a node that is not online are unconfirmed, and that node is already reported.
  if (least > 1 && status.nodes.some(({ state }) => state !== 'online')) return [];
  if (least > 1) return [good('links', `${least} links to every node, all up`)];
  const text = 'only one link: a failed switch or cable partitions the cluster';
  return [finding('ONE_LINK', text, `add a second link: ${ADD_LINK}`)];
}

export function checkLossyLinks({ machines: { machines } }: CheckInput): Finding[] {
  return machines.flatMap(({ node, lossyLinks = [] }) =>
    [...Map.groupBy(lossyLinks, ({ link }) => link)].map(([link, peers]) =>
      finding(
        'LINK_LOSSY',
        `${node}: heartbeats on link ${link} to ${listed(peers.map(({ peer }) => peer))} are late or lost`,
      ),
    ),
  );
}

export function checkDatagrams({ machines: { machines } }: CheckInput): Finding[] {
  // Datagrams to a node with an outdated address are lost whatever the firewall does.
  return machines
    .filter(
      ({ noDatagramsFrom = [], unrecordedAddresses }) => noDatagramsFrom.length > 0 && !unrecordedAddresses,
    )
    .map((machine) =>
      finding(
        'DATAGRAMS_BLOCKED',
        `${machine.node} receives no datagrams from ${listOf(machine.noDatagramsFrom ?? [])}: ` +
          'a stuck TCP connection can get a healthy node fenced',
        `open UDP port 7420 on every link${firewallAdvice([machine])}`,
      ),
    );
}

export function checkMtu({ machines: { machines } }: CheckInput): Finding[] {
  return machines
    .filter(({ noLargePacketsTo = [] }) => noLargePacketsTo.length > 0)
    .map(({ node, noLargePacketsTo = [] }) =>
      finding(
        'LARGE_PACKETS_LOST',
        `large packets from ${node} do not reach ${listOf(noLargePacketsTo)}: ` +
          'the cluster sends none, but the connections of its services may hang',
      ),
    );
}

/** Points out a network that two nodes share without a link on it. As a link, it prevents a tie after a cut cable. */
export function checkSharedNetworks({ status, machines }: CheckInput): Finding[] {
  const voters = status.nodes.filter(({ voter }) => voter).map(({ name }) => name);
  const [one = [], other = []] = machines.machines
    .filter(({ node }) => voters.includes(node))
    .map(({ addresses }) => addresses);
  const linked = [...one, ...other].filter(({ isLink }) => isLink).map(({ cidr }) => ipv4Network(cidr));
  // The network of a link that is given by a host name is unknown.
  if (voters.length !== 2 || linked.length === 0) return [];
  // Bridges for containers have the same address on each host.
  const ownNetworks = (addresses: typeof one, others: typeof one) =>
    addresses
      .filter(({ cidr }) => !others.some((each) => each.cidr === cidr))
      .map(({ cidr }) => ipv4Network(cidr));
  const shared = ownNetworks(one, other).filter((each) => ownNetworks(other, one).includes(each));
  return [...new Set(shared)]
    .filter((network) => !linked.includes(network))
    .map((network) =>
      finding(
        'NETWORK_UNUSED',
        `both nodes are on ${network}, which is not a link: a cut cable makes a node count as lost needlessly`,
        `add it: ${ADD_LINK}`,
      ),
    );
}

function firewallAdvice(machines: readonly MachineReport[]): string {
  const commands = {
    firewalld: 'firewall-cmd --permanent --add-service=holdfast && firewall-cmd --reload',
    ufw: 'ufw allow 7420',
  };
  const found = machines.flatMap(({ node, firewall }) =>
    firewall ? [`on ${node}: ${commands[firewall]}`] : [],
  );
  return found.length === 0 ? '' : ` (${found.join('; ')})`;
}
