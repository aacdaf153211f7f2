/**
 * What a successful `off` achieves. `power`: the host is powered off. `fabric`: it is cut off from storage or network
 * but may still be running (rule 18). `nothing`: the agent only runs a check or notifies another system.
 */
export type FenceEffect = 'power' | 'fabric' | 'nothing';

/** Properties of a fence agent that determine how it is used, apart from device configuration. */
export interface FenceAgentTraits {
  readonly effect: FenceEffect;
  /** Whether the agent supports `reboot`. If not, the target is powered off and then on. */
  readonly reboots: boolean;
  /** Whether `on` powers a host on. False if the agent has no `on` action or uses it for unfencing. */
  readonly switchesOn: boolean;
  /** Whether a node must be unfenced with `on` before it runs resources (`automatic` in the metadata). */
  readonly unfences: boolean;
  /** Whether the `on` action must run on the target itself (`on_target` in the metadata). */
  readonly onTarget: boolean;
  /** The agent's parameters; absent until its metadata has been read. */
  readonly parameters?: readonly ListedParameter[];
  /** Whether the agent supports `list`; absent until its metadata has been read. */
  readonly lists?: boolean;
  /** Whether the agent supports `off` and `status`; absent until its metadata has been read. */
  readonly switchesOff?: boolean;
  readonly reportsStatus?: boolean;
}

/** A parameter as listed in the agent's metadata, with its earlier or later name. */
export interface ListedParameter {
  readonly name: string;
  readonly default?: string;
  readonly obsoletes?: string;
  readonly replacedWith?: string;
}

const POWER: FenceAgentTraits = {
  effect: 'power',
  reboots: true,
  switchesOn: true,
  unfences: false,
  onTarget: false,
};
const SWITCH: FenceAgentTraits = {
  effect: 'fabric',
  reboots: false,
  switchesOn: false,
  unfences: true,
  onTarget: false,
};
const RESERVATION: FenceAgentTraits = { ...SWITCH, onTarget: true };

/** Traits from the metadata and manual pages of fence-agents 4.12. A test compares them with the installed agents. */
const KNOWN: Readonly<Record<string, FenceAgentTraits>> = {
  fence_scsi: RESERVATION,
  fence_mpath: RESERVATION,
  fence_brocade: SWITCH,
  fence_cisco_mds: SWITCH,
  fence_ifmib: SWITCH,
  fence_sanbox2: SWITCH,
  // Counts as power fencing, because the crash kernel itself confirms that nothing else is running on the target.
  fence_kdump: { ...POWER, reboots: false, switchesOn: false },
  fence_heuristics_ping: { ...POWER, effect: 'nothing' },
  fence_compute: { ...SWITCH, effect: 'nothing' },
  fence_evacuate: { ...POWER, effect: 'nothing' },
};

/**
 * The agents of fence-agents 4.12 and fence-virt that stop the host. Metadata cannot show that, because the agents'
 * library lists `reboot` and a plain `on` for every agent whose author has not declared `fabric_fencing`.
 */
const STOPS_HOST: ReadonlySet<string> = new Set(
  `aliyun alom amt apc apc_snmp aws azure_arm bladecenter cdu cisco_ucs crosslink cyberpower_ssh docker drac
  drac5 eaton_snmp ecloud emerson eps gce hds_cb hpblade ibm_powervs ibm_vpc ibmblade ibmz idrac ilo ilo2 ilo3
  ilo3_ssh ilo4 ilo4_ssh ilo5 ilo5_ssh ilo_moonshot ilo_mp ilo_ssh imm intelmodular ipdu ipmilan ipmilanplus
  ironic kubevirt ldom lindypdu lpar netio openstack ovh powerman pve raritan raritan_px3 rcd_serial redfish
  rhevm rsa rsb sbd skalar tripplite_snmp vbox virsh virt vmware vmware_rest vmware_soap vmware_vcloud wti
  xenapi xvm zvmip`
    .split(/\s+/)
    .map((name) => `fence_${name}`),
);

/**
 * Fabric agents whose metadata is that of a power agent. fence_aws_vpc_net removes security groups, and its `reboot`
 * would restore them. Its optional power-off is not awaited, and so proves nothing.
 */
const UNDECLARED_FABRIC: ReadonlySet<string> = new Set(['fence_aws_vpc_net']);

/** The agents that switch the outlets of a power distribution unit. A host may use several such units. */
const SWITCHES_OUTLETS: ReadonlySet<string> = new Set(
  `apc apc_snmp cdu cyberpower_ssh eaton_snmp eaton_ssh emerson eps ipdu lindypdu netio raritan raritan_px3
  tripplite_snmp wti`
    .split(/\s+/)
    .map((name) => `fence_${name}`),
);

export function switchesOutlets(agent: string): boolean {
  return SWITCHES_OUTLETS.has(agent);
}

/** Agents that only pretend to be a power switch, for development clusters and demonstrations. */
const SIMULATED: ReadonlySet<string> = new Set(['fence_dev', 'fence_dummy']);

/** Returns false if a device must declare the effect of this agent. */
export function isKnownFenceAgent(agent: string): boolean {
  return (
    Object.hasOwn(KNOWN, agent) ||
    STOPS_HOST.has(agent) ||
    UNDECLARED_FABRIC.has(agent) ||
    SIMULATED.has(agent)
  );
}

/** Returns an agent's traits from its name alone. An unknown agent gets those that it has with `provides=power`. */
export function traitsByName(agent: string): FenceAgentTraits {
  return KNOWN[agent] ?? (UNDECLARED_FABRIC.has(agent) ? SWITCH : POWER);
}

/** Returns true if fence_azure_arm reports a host as off once its network is blocked, and unblocks it with `on`. */
export function blocksNetwork(parameters: ReadonlyMap<string, string>): boolean {
  return parameters.has('network_fencing') || parameters.has('network-fencing');
}

/**
 * Returns an agent's traits in a device with `provides=unfencing`. Such a device is a fabric device, unless it is known
 * to reboot hosts: a fabric device that carried out `reboot` would reconnect a node that is still running.
 */
export function traitsWithUnfencing(
  agent: string,
  traits: FenceAgentTraits,
  parameters: ReadonlyMap<string, string>,
): FenceAgentTraits {
  const rebootAction = parameters.get('pcmk_reboot_action') ?? 'reboot';
  const reboots = traits.parameters !== undefined && traits.reboots && rebootAction === 'reboot';
  if (traits.effect !== 'power' || (STOPS_HOST.has(agent) && reboots && !blocksNetwork(parameters)))
    return traits;
  return { ...traits, ...SWITCH, onTarget: traits.onTarget };
}

/** An action as listed in the agent's metadata. */
export interface ListedAction {
  readonly name: string;
  readonly automatic: boolean;
  readonly onTarget: boolean;
}

/**
 * Returns an agent's traits from its name and metadata. An agent that requires unfencing is treated as a fabric agent,
 * because a host that was really powered off would need no unfencing.
 */
export function traitsByMetadata(
  agent: string,
  actions: readonly ListedAction[],
  parameters?: readonly ListedParameter[],
): FenceAgentTraits {
  const has = (action: string) => actions.some(({ name }) => name === action);
  const declared = { lists: has('list'), switchesOff: has('off'), reportsStatus: has('status') };
  const known = { ...traitsByName(agent), ...(parameters && { parameters, ...declared }) };
  if (actions.length === 0 || UNDECLARED_FABRIC.has(agent)) return known;
  const on = actions.find(({ name }) => name === 'on');
  const unfences = on?.automatic ?? false;
  return {
    ...known,
    effect: unfences && known.effect === 'power' ? 'fabric' : known.effect,
    reboots: has('reboot'),
    switchesOn: on !== undefined && !unfences,
    unfences,
    onTarget: on?.onTarget ?? false,
  };
}
