import { setInBlocks } from '@holdfast/formats';
import {
  type AttributeBlock,
  type Configuration,
  FENCE_SBD,
  type Primitive,
  primitivesOf,
  resourceValues,
  type Template,
} from '@holdfast/model';
import type { ReportChange } from './convert-resource.ts';
import { mapPrimitives } from './convert-resource.ts';
import { sbdDisks } from './import-sbd.ts';

export const CONTROLD = 'ocf:pacemaker:controld';
const DLM = 'ocf:holdfast:dlm';
/** SUSE's cluster-glue plugin for poison-pill fencing. */
const SBD_PLUGIN = 'stonith:external/sbd';
const SBD_AGENT = `stonith:${FENCE_SBD}`;

const DLM_STEPS =
  `converted to ${DLM}, which cannot take over the lockspaces of dlm_controld: before you migrate, stop this ` +
  'resource and everything that uses its locks under Pacemaker. Keep the cluster name, because the lock table of ' +
  'GFS2 contains it (docs/moving-from-pacemaker.md)';
const SBD_STEPS =
  'after Corosync has stopped, run "systemctl enable --now holdfast-sbd" on every node, or a node will survive its ' +
  'fencing. The fencing timeout must be longer than the msgwait of the disks (docs/fencing.md)';

/** The parameters of the plugin that `fence_sbd` lacks, with what to report for each. */
const PLUGIN_PARAMETERS: Readonly<Record<string, string>> = {
  sbd_device: 'sbd_device was converted to devices',
  crashdump: 'crashdump was dropped: a fenced node is reset without a crash dump',
  timeout_bypass: 'timeout_bypass was dropped: the fencing timeout is never raised automatically',
};

/** Returns the agent of a resource as `CLASS:[PROVIDER:]TYPE`, following its template. */
export function agentOf(resource: Primitive | Template, { templates }: Configuration): string {
  const template =
    resource.kind === 'primitive' ? templates.find(({ id }) => id === resource.template) : undefined;
  const { class: agentClass, provider, type } = template ?? resource;
  return [agentClass, provider, type].filter((each) => each !== undefined).join(':');
}

/** Returns whether a configuration whose agents have been replaced has a poison-pill fence device. */
export function usesPoisonPill(configuration: Configuration): boolean {
  return usesAgent(configuration, SBD_AGENT);
}

/** Returns whether a configuration whose agents have been replaced has the distributed lock manager. */
export function usesDlm(configuration: Configuration): boolean {
  return usesAgent(configuration, DLM);
}

function usesAgent(configuration: Configuration, agent: string): boolean {
  return configuration.resources.flatMap(primitivesOf).some((each) => agentOf(each, configuration) === agent);
}

/**
 * Replaces `controld` and `external/sbd` by the agents that do the same under Holdfast.
 * @param disks the disks in sbd's settings, which a fence device uses if it names none
 */
export function replaceAgents(
  whole: Configuration,
  disks: readonly string[],
  report: ReportChange,
): Configuration {
  const parameter = resourceValues(whole, 'params');
  const replace = <T extends Primitive | Template>(resource: T): T => {
    const agent = agentOf(resource, whole);
    // In old versions the same agent also ran gfs_controld, which is not a lock manager.
    if (agent === CONTROLD && !parameter(resource.id, 'daemon')?.includes('gfs'))
      return asDlm(resource, report);
    return agent === SBD_PLUGIN ? asFenceSbd(resource, report) : resource;
  };
  const withDisks = (device: Primitive): Primitive => {
    if (![SBD_PLUGIN, SBD_AGENT].includes(agentOf(device, whole))) return device;
    report(device.id, SBD_STEPS);
    if (parameter(device.id, 'devices')) return device;
    const own = sbdDisks(parameter(device.id, 'sbd_device'));
    const devices = (own.length > 0 ? own : disks).join(',');
    if (devices === '') {
      report(device.id, 'its disks are unknown: set the parameter devices, or import with --sbd FILE');
      return device;
    }
    if (own.length === 0) report(device.id, 'the parameter devices was set from SBD_DEVICE');
    return { ...device, params: setInBlocks(device.params, 'devices', devices) };
  };
  return {
    ...whole,
    templates: whole.templates.map((each) => replace(each)),
    resources: whole.resources.map((resource) => mapPrimitives(resource, (each) => replace(withDisks(each)))),
  };
}

function asDlm<T extends Primitive | Template>(resource: T, report: ReportChange): T {
  report(resource.id, DLM_STEPS);
  const names = parameterNames(resource.params);
  if (names.length > 0) report(resource.id, `its parameters were dropped: ${names.join(', ')}`);
  const agent = resource.type === undefined ? {} : { provider: 'holdfast', type: 'dlm' };
  return { ...resource, ...agent, params: [] };
}

function asFenceSbd<T extends Primitive | Template>(resource: T, report: ReportChange): T {
  report(resource.id, `converted to ${FENCE_SBD}`);
  const names = parameterNames(resource.params);
  for (const [name, reason] of Object.entries(PLUGIN_PARAMETERS))
    if (names.includes(name)) report(resource.id, reason);
  const params = resource.params.flatMap((block): AttributeBlock[] => {
    const pairs = block.pairs.filter(({ name = '' }) => !Object.hasOwn(PLUGIN_PARAMETERS, name));
    return pairs.length === 0 && block.pairs.length > 0 ? [] : [{ ...block, pairs }];
  });
  const agent = resource.type === undefined ? {} : { type: FENCE_SBD };
  return { ...resource, ...agent, params };
}

function parameterNames(blocks: readonly AttributeBlock[]): string[] {
  return [...new Set(blocks.flatMap(({ pairs }) => pairs.flatMap(({ name }) => name ?? [])))];
}
