import type { NodeReport, ResourceReport, StatusReport } from '@holdfast/client';
import { assess, isPausedDevice } from '@holdfast/health';
import { isFenceAgent } from '@holdfast/model';
import { type CheckInput, type Finding, finding, good } from './finding.ts';
import { unarmedNodes } from './watchdog-fencing.ts';

/** Checks that each fence device is started, and that each node can be fenced. */
export function checkFencing({ status, hasWatchdogTimeout }: CheckInput): Finding[] {
  const devices = status.resources.filter(({ agent }) => isFenceAgent(agent));
  if (!status.fencing.configured) return checkWithoutDevices(status, devices, hasWatchdogTimeout);
  // The status takes a stopped device lightly, because its target may be the only node that is left.
  const hasFailed = ({ id }: ResourceReport) => status.failures.some(({ resource }) => resource === id);
  const broken = devices
    .filter((each) => !isPausedDevice(each) || hasFailed(each))
    .filter(({ role }) => role !== 'Started' && role !== 'Unknown')
    .map(({ id, reason }) =>
      finding(
        'DEVICE_DOWN',
        `device ${id} is not working: ${reason ?? 'it is not started'}`,
        `holdfast resource why ${id}`,
      ),
    );
  const unknown = devices
    .filter(({ role }) => role === 'Unknown')
    .map(({ id, reason }) =>
      finding('DEVICE_UNKNOWN', `the state of device ${id} is unknown${reason ? `: ${reason}` : ''}`, null),
    );
  // A witness runs no resources, so it never needs to be fenced.
  const hosts = status.nodes.filter(({ witness }) => !witness);
  return [...broken, ...unknown, ...hosts.map((node) => fencingOf(node, status, broken.length > 0))];
}

/** The status says what the lack of fencing costs. Its silence proves nothing, as access rules can hide warnings. */
function checkWithoutDevices(
  status: StatusReport,
  devices: readonly ResourceReport[],
  hasWatchdogTimeout: boolean | undefined,
): Finding[] {
  if (status.fencing.unneeded)
    return [good('fencing', 'not needed: all resources have guarantee=availability')];
  const { problems } = assess(status);
  const reported = problems.find(({ code }) => code === 'NO_FENCING' || code === 'UNSAFE_RECOVERY');
  if (!reported && !status.fencing.unsafe && hasWatchdogFencing(status)) {
    const text =
      'by watchdog only (armed on every node): the resources of a lost node fail over after the watchdog timeout';
    return [good('fencing', text)];
  }
  if (devices.some(({ disabled }) => !disabled))
    return [
      finding(
        'FENCING_DISABLED',
        'disabled (fencing-enabled)',
        'holdfast configure property fencing-enabled=true',
      ),
    ];
  const ids = devices.map(({ id }) => id);
  if (ids.length > 0 && reported?.remedy === undefined)
    return [
      finding('FENCING_DISABLED', `disabled (${ids.join(', ')})`, `holdfast resource start ${ids.join(' ')}`),
    ];
  const isInMaintenance =
    problems.some(({ code }) => code === 'CLUSTER_MAINTENANCE') ||
    status.nodes.some(({ maintenance }) => maintenance);
  if (!reported && hasWatchdogTimeout && isInMaintenance) {
    const paused = 'has no device, and maintenance disarms the watchdogs';
    return [finding('FENCING_IMPOSSIBLE', paused, 'end the maintenance, and check again')];
  }
  const text = 'has no device, and the status does not confirm that watchdogs can fence every node';
  return reported || lacksOnlyNodes(status) ? [] : [finding('FENCING_IMPOSSIBLE', text)];
}

/** A further loss would then cost the quorum, which is no fault of the watchdogs. The node has its own finding. */
function lacksOnlyNodes({ nodes }: StatusReport): boolean {
  return (
    nodes.some(({ state }) => state === 'offline') &&
    nodes.every(
      ({ state, witness, watchdogMs }) => state === 'offline' || witness || watchdogMs !== undefined,
    )
  );
}

/** The agents for management controllers, which lose their power together with their host. */
const BMC_AGENT = /^stonith:fence_(ipmilan|ipmilanplus|redfish|ilo|idrac|drac|imm|rsa|rsb|amt|alom|irmc)/;

/** Says whether a host that loses all power fails over, if its own controller is the only device. */
export function checkTotalPowerLoss({
  status,
  machines: { machines },
  hasWatchdogTimeout,
}: CheckInput): Finding[] {
  const devices = status.resources.filter(({ agent }) => isFenceAgent(agent));
  if (
    !status.fencing.configured ||
    status.fencing.unneeded ||
    !devices.every(({ agent }) => BMC_AGENT.test(agent))
  )
    return [];
  const host = 'a host that loses all power, including its BMC,';
  const witnesses = status.nodes.filter(({ witness }) => witness).map(({ name }) => name);
  const hasWatchdogs =
    hasWatchdogTimeout &&
    unarmedNodes(status).length === 0 &&
    machines.every(({ node, watchdog }) => watchdog?.present || witnesses.includes(node));
  // Rule 11: in a tie, a watchdog's timeout confirms nothing.
  const isTied = status.votes.total === 2 && status.votes.object === undefined;
  if (hasWatchdogs && !isTied) return [good('fencing', `of ${host} falls back to its watchdog`)];
  const steps = [
    ...(hasWatchdogs ? [] : ['add watchdogs as a fallback (holdfast cluster watchdog)']),
    ...(isTied ? ['add a witness or an S3 tiebreaker'] : []),
  ];
  const text = `of ${host} fails, so its resources stay down until an operator confirms that it is off`;
  return [
    finding('FENCING_NEEDS_POWER', text, `${steps.join(' and ')}, or add a power switch as a second level`),
  ];
}

/** Returns true if the forecast says every node's loss can be confirmed, which without devices means watchdogs. */
function hasWatchdogFencing({ forecast, nodes, votes }: StatusReport): boolean {
  const hosts = new Set(nodes.filter(({ witness }) => !witness).map(({ name }) => name));
  // There is no forecast during a transition, nor for some seconds after any change.
  if (forecast === undefined)
    return (
      hosts.size > 1 &&
      (votes.total > 2 || votes.object !== undefined) &&
      nodes.every(
        ({ state, witness, watchdogMs }) => state === 'online' && (witness || watchdogMs !== undefined),
      )
    );
  const losses = forecast.filter(({ member }) => hosts.has(member));
  return losses.length > 1 && losses.every(({ proof }) => proof);
}

/** Checks that some device can fence a node and that its last fencing succeeded, the only real test. */
function fencingOf(
  { name }: NodeReport,
  { fencing, forecast = [] }: StatusReport,
  isBroken: boolean,
): Finding {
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
    return finding('FENCING_IMPOSSIBLE', text, isBroken ? `repair the failed device, or ${device}` : device);
  }
  const [last] = fencing.history
    .filter(({ target, state }) => target === name && state !== 'pending')
    .sort((a, b) => b.atMs - a.atMs);
  const action = `test it while no resources are running on ${name}: holdfast cluster check --fence ${name}`;
  if (last === undefined)
    return { ...finding('FENCING_UNTESTED', `of ${name} has no test on record`, action), level: 'advice' };
  const when = new Date(last.atMs).toISOString().slice(0, 16).replace('T', ' ');
  if (last.state === 'done')
    return good(
      'fencing',
      `of ${name} succeeded on ${when} UTC (${last.device ?? 'confirmed by an operator'})`,
    );
  return finding(
    'FENCING_FAILED',
    `of ${name} failed on ${when} UTC: ${last.error ?? 'reason unknown'}`,
    action,
  );
}
