import { describeUnitRisks } from '@holdfast/admin';
import type { MachineReport, NodeReport, StatusReport } from '@holdfast/client';
import {
  FAILOVER_ALTERNATIVES,
  FENCE_SBD,
  ipv4Network,
  isFenceAgent,
  mayMissPoisonPill,
  namedExclusive,
} from '@holdfast/model';
import { clockSkews, MAX_CLOCK_SKEW_MS } from '@holdfast/protocol';
import { checkAgentFiles } from './check-agent-files.ts';
import { checkLossyLinks } from './check-lossy-links.ts';
import { checkReadiness } from './check-readiness.ts';
import { checkRedis } from './check-redis.ts';
import { checkSecrets } from './check-secrets.ts';
import { checkSelinux } from './check-selinux.ts';
import { checkFailoverTime, checkTiming, checkTolerance } from './check-timing.ts';
import type { CheckInput, Finding } from './finding.ts';

const ADD_LINK =
  'on one node at a time, list two "links" in /etc/holdfast/holdfast.json and restart the daemon; ' +
  'then run for each node: holdfast node address NODE IP IP';

/** Checks the cluster's infrastructure, as opposed to its resources. Has no side effects. */
export function checkCluster(input: CheckInput): Finding[] {
  return [
    checkMembers,
    checkAddresses,
    checkLinks,
    checkLossyLinks,
    checkDatagrams,
    checkMtu,
    checkSharedNetworks,
    checkVersions,
    checkClocks,
    checkTiming,
    checkTolerance,
    checkFailoverTime,
    checkSelinux,
    checkAgents,
    checkUnits,
    checkReadiness,
    checkRedis,
    checkSecrets,
    checkFencing,
    checkTotalPowerLoss,
    checkWatchdogs,
    checkAlerts,
    checkCertificates,
  ].flatMap((check) => check(input));
}

function checkCertificates({ status }: CheckInput): Finding[] {
  return (status.warningDetails ?? [])
    .filter(({ code }) => code === 'CERTIFICATE_EXPIRING')
    .map(({ text }) => ({ level: 'problem', subject: 'tls', text }));
}

function checkMembers({ status, machines }: CheckInput): Finding[] {
  const { nodes, votes, quorate } = status;
  const subject = 'members';
  const notOnline = nodes
    .filter(({ state }) => state !== 'online')
    .map(
      ({ name, state }): Finding => ({
        level: 'problem',
        subject,
        text: `${name} is ${state}`,
        action: `on ${name}, check the daemon (systemctl status holdfastd) or start it (systemctl start holdfastd)`,
      }),
    );
  // A node whose links are all down is reported by the link check instead.
  const isLinked = ({ links }: NodeReport): boolean => links.length === 0 || links.some(({ up }) => up);
  const unheard = machines.unheard
    .filter((name) => nodes.some((node) => node.name === name && node.state === 'online' && isLinked(node)))
    .map(
      (name): Finding => ({
        level: 'advice',
        subject,
        text: `${name} did not report its host details: it is overloaded, or has a stalled link`,
        action: `check the load and the links of ${name}, and repeat this check`,
      }),
    );
  if (!quorate) {
    const text = `no quorum: ${votes.present} of ${votes.total} votes present, ${votes.needed} needed`;
    return [{ level: 'problem', subject, text, action: 'start the other nodes' }, ...notOnline, ...unheard];
  }
  if (notOnline.length > 0) return [...notOnline, ...unheard];
  const names = nodes.length > 16 ? `${nodes.length} nodes` : listOf(nodes.map(({ name }) => name).sort());
  const text = `${names}: all online, with ${votes.total} vote${votes.total === 1 ? '' : 's'}`;
  return [{ level: 'good', subject, text }, ...unheard];
}

function checkAddresses({ status, machines: { machines } }: CheckInput): Finding[] {
  return machines.flatMap(({ node, unrecordedAddresses: own }): Finding[] => {
    if (!own) return [];
    const recorded =
      status.nodes.find(({ name }) => name === node)?.addresses?.join(', ') ?? 'another address';
    const text = `${node} is at ${own.join(', ')}, but the cluster contacts it at ${recorded}`;
    const action = `correct "links" in its settings, or run: holdfast node address ${node} ${own.join(' ')}`;
    return [{ level: 'problem', subject: 'links', text, action }];
  });
}

/** Names the addresses of a node that does not answer at any of them, because it may have moved. */
function unreachableNode({ name, addresses: recorded, pendingAddresses }: NodeReport): Finding {
  const text = `${name} is unreachable on all links`;
  const addresses = pendingAddresses ?? recorded;
  const action = `if it is no longer at ${addresses?.join(', ')}: holdfast node address ${name} ADDRESS`;
  return { level: 'problem', subject: 'links', text, ...(addresses && { action }) };
}

function checkLinks({ status, machines }: CheckInput): Finding[] {
  const subject = 'links';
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
    return texts.map((text) => ({ level: 'problem', subject, text, action }));
  });
  const unreachable = status.nodes
    .filter(({ state, links }) => state !== 'online' && links.length > 0 && !links.some(({ up }) => up))
    .map(unreachableNode);
  if (linkProblems.length + unreachable.length > 0) return [...linkProblems, ...unreachable];
  const least = Math.min(...others.map(({ links }) => links.length));
  if (others.length === 0) return [];
  // The links to a node that is not online are unconfirmed, and that node is already reported.
  if (least > 1 && status.nodes.some(({ state }) => state !== 'online')) return [];
  if (least > 1) return [{ level: 'good', subject, text: `${least} links to every node, all up` }];
  const text = 'only one link: a failed switch or cable partitions the cluster';
  return [{ level: 'advice', subject, text, action: `add a second link: ${ADD_LINK}` }];
}

function checkDatagrams({ machines: { machines } }: CheckInput): Finding[] {
  // Datagrams to a node with an outdated address are lost whatever the firewall does.
  return machines
    .filter(
      ({ noDatagramsFrom = [], unrecordedAddresses }) => noDatagramsFrom.length > 0 && !unrecordedAddresses,
    )
    .map((machine) => ({
      level: 'advice',
      subject: 'links',
      text:
        `${machine.node} receives no datagrams from ${listOf(machine.noDatagramsFrom ?? [])}: ` +
        'a stuck TCP connection can get a healthy node fenced',
      action: `open UDP port 7420 on every link${firewallAdvice([machine])}`,
    }));
}

function checkMtu({ machines: { machines } }: CheckInput): Finding[] {
  return machines
    .filter(({ noLargePacketsTo = [] }) => noLargePacketsTo.length > 0)
    .map(({ node, noLargePacketsTo = [] }) => ({
      level: 'advice',
      subject: 'links',
      text:
        `large packets from ${node} do not reach ${listOf(noLargePacketsTo)}: ` +
        'the cluster sends none, but the connections of its services may hang',
      action: 'set the same MTU on the hosts and along the path',
    }));
}

/** Points out a network that two nodes share without a link on it. As a link, it prevents a tie after a cut cable. */
function checkSharedNetworks({ status, machines }: CheckInput): Finding[] {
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
    .map((network) => ({
      level: 'advice',
      subject: 'links',
      text: `both nodes are on ${network}, which is not a link: a cut cable makes a node count as lost needlessly`,
      action: `add it: ${ADD_LINK}`,
    }));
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

/** Returns a passing finding, noting the nodes that did not respond. */
function good(subject: string, text: string, unheard: readonly string[]): Finding {
  const rest = unheard.length === 0 ? '' : ` (unknown for ${listOf(unheard)})`;
  return { level: 'good', subject, text: `${text}${rest}` };
}

function checkVersions({ machines: { machines, unheard } }: CheckInput): Finding[] {
  const subject = 'versions';
  const versions = [...new Set(machines.map(({ version }) => version))];
  if (versions.length === 1) return [good(subject, `${versions[0]} on all nodes`, unheard)];
  const text = machines.map(({ node, version }) => `${node} runs ${version}`).join(', ');
  return [
    {
      level: 'advice',
      subject,
      text,
      action: 'upgrade the remaining nodes; the versions interoperate until then',
    },
  ];
}

function checkClocks({ machines: { machines, unheard } }: CheckInput): Finding[] {
  const subject = 'clocks';
  const action = 'run chrony or systemd-timesyncd on every node';
  const skews = clockSkews(machines);
  if (skews.length > 0) return skews.map(({ text }) => ({ level: 'problem', subject, text, action }));
  if (machines.length < 2) return [];
  const unsure = machines.filter(
    ({ clockAheadMs, clockErrorMs }) =>
      Math.abs(clockAheadMs) + clockErrorMs > MAX_CLOCK_SKEW_MS && clockErrorMs > MAX_CLOCK_SKEW_MS / 10,
  );
  if (unsure.length === 0) return [good(subject, 'within a second of each other', unheard)];
  const text = `${listOf(unsure.map(({ node }) => node))} responded too slowly to compare clocks`;
  return [{ level: 'advice', subject, text, action: 'run this command again when the load is lower' }];
}

function checkAgents({ status, agents: checked, machines: { machines, unheard } }: CheckInput): Finding[] {
  const subject = 'agents';
  // Without a leader the configuration is unavailable, so no agents were queried.
  if (!status.quorate) return [];
  const missing = new Map<string, string[]>();
  for (const { node, missing: agents } of machines)
    for (const agent of agents) missing.set(agent, [...(missing.get(agent) ?? []), node]);
  const broken = checkAgentFiles(checked);
  const unknown = [...new Set([...unheard, ...(checked?.unheard ?? [])])].sort();
  if (missing.size + broken.length === 0)
    return [good(subject, 'all configured agents are installed', unknown)];
  const absent = [...missing].map(
    ([agent, nodes]): Finding => ({
      level: nodes.length === machines.length ? 'problem' : 'advice',
      subject,
      text: `${agent} is not installed on ${listOf(nodes)}`,
      action: `install the agent (Debian: resource-agents, or the package of the fence agent); its resources cannot run there without it`,
    }),
  );
  return [...absent, ...broken];
}

function checkUnits({ machines }: CheckInput): Finding[] {
  return describeUnitRisks(machines).map((each) => ({ level: 'advice', subject: 'agents', ...each }));
}

function checkFencing({ status }: CheckInput): Finding[] {
  const subject = 'fencing';
  const { configured, unsafe, unneeded } = status.fencing;
  const devices = status.resources.filter(({ agent }) => isFenceAgent(agent));
  if (!configured && unneeded)
    return [{ level: 'good', subject, text: 'not needed: all resources have guarantee=availability' }];
  if (!configured && !unsafe && hasWatchdogFencing(status)) {
    const text =
      'by watchdog only (armed on every node): the resources of a lost node fail over after the watchdog timeout';
    return [{ level: 'good', subject, text }];
  }
  if (!configured) {
    const ids = devices.map(({ id }) => id);
    const isStopped = devices.length > 0 && devices.every(({ disabled }) => disabled);
    const what =
      devices.length === 0
        ? 'not configured'
        : `disabled (${isStopped ? ids.join(', ') : 'fencing-enabled'})`;
    const having = (wanted: string) =>
      status.resources.filter(({ guarantee }) => guarantee === wanted).map(({ id }) => id);
    const named = namedExclusive({ available: having('availability'), exclusive: having('exclusivity') });
    const resources = named ? `the exclusive resources (${named})` : 'the resources';
    const text = unsafe
      ? `${what}, and "unsafe-recovery" is on: a network partition can run a resource twice (split brain)`
      : `${what}: ${resources} of a lost node do not fail over until an operator confirms that it is powered off`;
    if (isStopped)
      return [{ level: 'problem', subject, text, action: `holdfast resource start ${ids.join(' ')}` }];
    const action =
      devices.length > 0
        ? 'holdfast configure property fencing-enabled=true'
        : `${FAILOVER_ALTERNATIVES}; see /usr/share/doc/holdfast/two-machines.md`;
    return [{ level: 'problem', subject, text, action }];
  }
  const unknown = devices
    .filter(({ role }) => role === 'Unknown')
    .map(
      ({ id, reason }): Finding => ({
        level: 'advice',
        subject,
        text: `the state of device ${id} is unknown${reason ? `: ${reason}` : ''}`,
      }),
    );
  const down = devices.filter(({ role }) => role !== 'Started' && role !== 'Unknown');
  const broken = down.map(
    ({ id, reason }): Finding => ({
      level: 'problem',
      subject,
      text: `device ${id} is not working: ${reason ?? 'it is not started'}`,
      action: `holdfast resource why ${id}`,
    }),
  );
  const unreached = (status.fencing.unreached ?? []).map(({ member, device, problem }): Finding => {
    const isUnsafe = mayMissPoisonPill(status, { member, device });
    const action = isUnsafe
      ? `on ${member}, check the disks and run: systemctl enable --now holdfast-sbd; holdfast resource cleanup ${device}`
      : `check the network path to the device, or ban it from ${member} with a location constraint`;
    const text = `${member} cannot reach ${device}: ${problem}`;
    return { level: isUnsafe ? 'problem' : 'advice', subject, text, action };
  });
  // A witness runs no resources, so it never needs to be fenced.
  const hosts = status.nodes.filter(({ witness }) => !witness);
  return [
    ...broken,
    ...unknown,
    ...unreached,
    ...hosts.map((node) => fencingOf(node, status, broken.length > 0)),
  ];
}

/** The agents for management controllers, which lose their power together with their host. */
const BMC_AGENT = /^stonith:fence_(ipmilan|ipmilanplus|redfish|ilo|idrac|drac|imm|rsa|rsb|amt|alom|irmc)/;

/** Says whether a host that loses all power fails over, if its own controller is the only device. */
function checkTotalPowerLoss({ status, machines: { machines }, hasWatchdogTimeout }: CheckInput): Finding[] {
  const devices = status.resources.filter(({ agent }) => isFenceAgent(agent));
  if (
    !status.fencing.configured ||
    status.fencing.unneeded ||
    !devices.every(({ agent }) => BMC_AGENT.test(agent))
  )
    return [];
  const subject = 'fencing';
  const host = 'a host that loses all power, including its BMC,';
  const witnesses = status.nodes.filter(({ witness }) => witness).map(({ name }) => name);
  const hasWatchdogs =
    hasWatchdogTimeout &&
    machines.every(({ node, watchdog }) => watchdog?.present || witnesses.includes(node));
  // Rule 11: in a tie, a watchdog's timeout confirms nothing.
  const isTied = status.votes.total === 2 && status.votes.object === undefined;
  if (hasWatchdogs && !isTied)
    return [{ level: 'good', subject, text: `of ${host} falls back to its watchdog` }];
  const steps = [
    ...(hasWatchdogs ? [] : ['configure watchdogs as a fallback (fencing-watchdog-timeout)']),
    ...(isTied ? ['add a witness or an S3 tiebreaker'] : []),
  ];
  const text = `of ${host} fails, so its resources stay down until an operator confirms that it is off`;
  return [
    {
      level: 'advice',
      subject,
      text,
      action: `${steps.join(' and ')}, or add a power switch as a second level`,
    },
  ];
}

/** Returns true if the forecast says every node's loss can be confirmed, which without devices means watchdogs. */
function hasWatchdogFencing({ forecast = [], nodes }: StatusReport): boolean {
  const hosts = new Set(nodes.filter(({ witness }) => !witness).map(({ name }) => name));
  const losses = forecast.filter(({ member }) => hosts.has(member));
  return losses.length > 1 && losses.every(({ proof }) => proof);
}

/** Checks that some device can fence a node and that its last fencing succeeded, the only real test. */
function fencingOf(
  { name }: NodeReport,
  { fencing, forecast = [] }: StatusReport,
  isBroken: boolean,
): Finding {
  const subject = 'fencing';
  // Skip this check in a single-node cluster, where there is no other node to do the fencing.
  if (
    !fencing.unneeded &&
    forecast.length > 1 &&
    forecast.some(({ member, proof }) => member === name && !proof)
  ) {
    const text =
      `of ${name} is not possible with any device reachable from the other nodes, ` +
      'so its resources would not fail over';
    const device = `add a fence device with ${name} in its pcmk_host_list, alone if the device controls one machine`;
    return {
      level: 'problem',
      subject,
      text,
      action: isBroken ? `repair the failed device, or ${device}` : device,
    };
  }
  const [last] = fencing.history
    .filter(({ target, state }) => target === name && state !== 'pending')
    .sort((a, b) => b.atMs - a.atMs);
  const action = `test it while no resources are running on ${name}: holdfast cluster check --fence ${name}`;
  if (last === undefined)
    return { level: 'advice', subject, text: `of ${name} has no test on record`, action };
  const when = new Date(last.atMs).toISOString().slice(0, 16).replace('T', ' ');
  if (last.state === 'done')
    return {
      level: 'good',
      subject,
      text: `of ${name} succeeded on ${when} UTC (${last.device ?? 'confirmed by an operator'})`,
    };
  return {
    level: 'problem',
    subject,
    text: `of ${name} failed on ${when} UTC: ${last.error ?? 'reason unknown'}`,
    action,
  };
}

function checkWatchdogs({ status, machines: { machines, unheard } }: CheckInput): Finding[] {
  const subject = 'watchdog';
  const absent = machines.filter(({ watchdog }) => watchdog && !watchdog.present);
  if (absent.length > 0)
    return absent.map(({ node, watchdog }) => ({
      level: 'problem',
      subject,
      text: `${watchdog?.device} does not exist on ${node}`,
      action: 'load the driver for the hardware watchdog, or use softdog: modprobe softdog',
    }));
  if (status.resources.some(({ agent }) => agent === `stonith:${FENCE_SBD}`))
    return watchdogsBesideSbd(machines);
  const without = machines.filter(({ watchdog }) => !watchdog).map(({ node }) => node);
  if (without.length === 0) return [good(subject, 'device present on every node', unheard)];
  // With fence devices, a watchdog matters only when a device is unreachable, so having none is acceptable.
  if ((status.fencing.configured || status.fencing.unneeded) && without.length === machines.length) return [];
  const text = `not configured on ${listOf(without)}`;
  const action =
    'set "watchdog": "/dev/watchdog" in /etc/holdfast/holdfast.json to reset a node whose daemon hangs';
  return [{ level: 'advice', subject, text, action }];
}

/** Reports the nodes whose daemon is given a watchdog although sbd needs it. A device can be opened only once. */
function watchdogsBesideSbd(machines: readonly MachineReport[]): Finding[] {
  const nodes = machines.filter(({ watchdog }) => watchdog).map(({ node }) => node);
  if (nodes.length === 0) return [];
  const text = `configured on ${listOf(nodes)}, but the daemon cannot arm a device that sbd holds`;
  const action = 'remove "watchdog" from /etc/holdfast/holdfast.json, unless it names a second device';
  return [{ level: 'advice', subject: 'watchdog', text, action }];
}

function listOf(names: readonly string[]): string {
  return names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} and ${names.at(-1)}`;
}

function checkAlerts({ alerts }: CheckInput): Finding[] {
  if (alerts !== 0) return [];
  const action = `holdfast configure 'alert admins mail attributes server=MAILSERVER to YOU@EXAMPLE.COM', then holdfast alert test`;
  return [
    { level: 'advice', subject: 'alerts', text: 'not configured: failures send no notification', action },
  ];
}
