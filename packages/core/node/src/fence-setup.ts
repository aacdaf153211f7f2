import {
  type DeviceLevel,
  type FenceAction,
  type FenceDevice,
  fenceDevices,
  levelsFor,
  serializeDevices,
  type TargetState,
} from '@holdfast/fencing';
import {
  type Configuration,
  type FencingLevel,
  optionValue,
  SBD_RECORD_LEVEL,
  unconditionalBlocks,
} from '@holdfast/model';
import { notBehindFabric } from '@holdfast/planning';
import type { FenceMetadataCache } from './local/fence-metadata-cache.ts';
import type { Replica } from './replicated/replica.ts';

/**
 * Reads how nodes are fenced: devices, topology, timeouts and the attributes that choose a level. The leader and the
 * tiebreaker both build their requests here, so `holdfast node fence` tests exactly what a tie will do.
 */
export class FenceSetup {
  readonly #replica: Pick<Replica, 'state' | 'facts' | 'ruleTime'>;
  readonly #agents: Pick<FenceMetadataCache, 'version' | 'traitsOf'>;
  #devices: readonly FenceDevice[] = [];
  #readFrom:
    | {
        readonly configuration: Configuration;
        readonly agents: number;
        readonly listVersion: number;
        readonly timeoutMs: number;
        /** The time of the reading, if it may depend on a date rule. */
        readonly nowSeconds: number | undefined;
      }
    | undefined;

  constructor(
    replica: Pick<Replica, 'state' | 'facts' | 'ruleTime'>,
    agents: Pick<FenceMetadataCache, 'version' | 'traitsOf'>,
  ) {
    this.#replica = replica;
    this.#agents = agents;
  }

  /** The fence devices that are not disabled. The same array is returned until they may have changed. */
  get devices(): readonly FenceDevice[] {
    const { configuration } = this.#replica.state.configuration;
    const { version, traitsOf } = this.#agents;
    const { members, listVersion } = this.#replica.state;
    const { facts, ruleTime: time } = this.#replica;
    const timeoutMs = facts.value('fencing-timeout') || optionValue('fencing-timeout', undefined);
    const before = this.#readFrom;
    if (
      before?.agents === version &&
      before.listVersion === listVersion &&
      before.timeoutMs === timeoutMs &&
      (before.nowSeconds === undefined || before.nowSeconds === time?.nowSeconds) &&
      hasSameDevices(before.configuration, configuration)
    )
      return this.#devices;
    const devices = fenceDevices(configuration, {
      traitsOf,
      timeoutMs,
      time,
      members: [...members.keys()],
    });
    // A rule may refer to any other rule in the configuration.
    const isTimed =
      devices.some(({ byHost }) => byHost) &&
      ((before?.configuration === configuration && before.nowSeconds !== undefined) ||
        JSON.stringify(configuration).includes('"kind":"date"'));
    const nowSeconds = isTimed ? (time?.nowSeconds ?? 0) : undefined;
    this.#readFrom = { configuration, agents: version, listVersion, timeoutMs, nowSeconds };
    if (!isTimed || serializeDevices(devices) !== serializeDevices(this.#devices)) this.#devices = devices;
    return this.#devices;
  }

  /** Whether fence devices exist and fencing is enabled. */
  get enabled(): boolean {
    return this.#replica.facts.value('fencing-enabled') && this.devices.length > 0;
  }

  /** The action with which the cluster fences a lost node. */
  get action(): 'off' | 'reboot' {
    return this.#replica.facts.value('fencing-action') === 'reboot' ? 'reboot' : 'off';
  }

  get topology(): readonly FencingLevel[] {
    return this.#replica.state.configuration.configuration.fencingTopology;
  }

  /** Returns the devices that an order would use, by fencing level. */
  levelsOf(target: string, action: FenceAction): DeviceLevel[] {
    const { devices, topology: levels } = this;
    const attributes = this.attributesOf(target);
    return levelsFor({ target, action, attributes, ...this.stateOf(target), levels, devices });
  }

  stateOf(target: string): TargetState {
    const { members, ownershipRecords, featureLevel } = this.#replica.state;
    // A node that has not said whether it runs sbd, such as a witness, is believed to only while it holds nothing.
    const runsSbd = members.get(target)?.runsSbd ?? !ownershipRecords.mayHold(target);
    const hasFabric = this.devices.some(({ traits }) => traits.effect === 'fabric');
    return {
      lacksSbd: featureLevel >= SBD_RECORD_LEVEL && !runsSbd,
      needsPower: hasFabric && notBehindFabric(this.#replica, target).length > 0,
    };
  }

  /** Returns the target's permanent node attributes. As in Pacemaker, transient ones do not select a level. */
  attributesOf(target: string): ReadonlyMap<string, string> {
    const { nodes } = this.#replica.state.configuration.configuration;
    const blockById = (id: string) =>
      nodes.flatMap(({ attributes }) => attributes).find((each) => each.id === id);
    const blocks = nodes.find(({ name }) => name === target)?.attributes ?? [];
    const attributes = new Map<string, string>();
    for (const { name, value } of unconditionalBlocks(blocks, { blockById }).flatMap(({ pairs }) => pairs)) {
      if (name !== undefined && value !== undefined && !attributes.has(name)) attributes.set(name, value);
    }
    return attributes;
  }
}

function hasSameDevices(one: Configuration, other: Configuration): boolean {
  return (
    one.resources === other.resources &&
    one.nodes === other.nodes &&
    one.constraints === other.constraints &&
    one.fencingTopology === other.fencingTopology &&
    one.templates === other.templates &&
    one.options === other.options &&
    one.resourceDefaults === other.resourceDefaults
  );
}
