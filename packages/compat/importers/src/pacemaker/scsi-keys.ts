import { setInBlocks } from '@holdfast/formats';
import { type Configuration, type Primitive, resourceValues } from '@holdfast/model';
import { entryOf, parseCorosync, sectionsOf } from '../corosync/parse-corosync.ts';
import type { ForeignFile } from '../import-result.ts';
import type { ReportChange } from './convert-resource.ts';
import { mapPrimitives } from './convert-resource.ts';
import { agentOf } from './replaced-agents.ts';

/** What `fence_scsi` derived the reservation keys from under Corosync. */
export interface ScsiKeySource {
  readonly corosync: ForeignFile | undefined;
  /** The names of the nodes, in the order of Corosync's nodelist. */
  readonly names: readonly string[];
  readonly md5: ((text: string) => string | undefined) | undefined;
}

const PINNED =
  'its reservation keys were written to pcmk_host_map, so that they stay the same: compare them with ' +
  '"sg_persist --read-keys DISK", and add a key for each node that joins later';
const UNKNOWN =
  'its reservation keys would change, and fencing would then miss a registered node: import with --corosync FILE, ' +
  'or set pcmk_host_argument=key and list the keys in pcmk_host_map, without plug, port and nodename';

/**
 * Writes the keys that are registered on the disks into each `fence_scsi` device. They contain Corosync's cluster name
 * and each node's position in its nodelist, which Holdfast does not keep.
 */
export function pinScsiKeys(
  whole: Configuration,
  source: ScsiKeySource,
  report: ReportChange,
): Configuration {
  const parameter = resourceValues(whole, 'params');
  const pin = (device: Primitive): Primitive => {
    const own = (name: string): string => parameter(device.id, name) ?? '';
    if (agentOf(device, whole) !== 'stonith:fence_scsi' || own('key') || own('pcmk_host_argument') === 'key')
      return device;
    const hosts = `${own('pcmk_host_list')} ${own('pcmk_host_map').replace(/[:=][^\s;]*/g, '')}`;
    const listed: readonly string[] = hosts.toLowerCase().match(/[^\s,;]+/g) ?? [];
    const entries = keysOf(source, (own('key_value') || own('key-value')) === 'hash')
      .filter(({ name }) => listed.length === 0 || listed.includes(name.toLowerCase()))
      .map(({ name, key }) => `${name}:${key}`);
    const isKnown = entries.length > 0 && !['plug', 'port', 'nodename'].some(own);
    report(device.id, isKnown ? PINNED : UNKNOWN);
    if (!isKnown) return device;
    const params = setInBlocks(device.params, 'pcmk_host_map', entries.join(';'));
    return { ...device, params: setInBlocks(params, 'pcmk_host_argument', 'key') };
  };
  return { ...whole, resources: whole.resources.map((resource) => mapPrimitives(resource, pin)) };
}

/** Returns each node's key as the agent's `generate_key` computes it, or none if an input is missing. */
function keysOf({ corosync, names, md5 }: ScsiKeySource, byHash: boolean): { name: string; key: string }[] {
  const root = parseCorosync(corosync?.text ?? '');
  const clusterName = entryOf(root, 'totem.cluster_name')?.value;
  const prefix = clusterName && md5?.(clusterName)?.slice(0, 4);
  if (!prefix || (!byHash && sectionsOf(root, 'nodelist.node').length !== names.length)) return [];
  return names.map((name, at) => ({
    name,
    key: `${prefix}${byHash ? md5?.(name)?.slice(0, 4) : String(at).padStart(4, '0')}`,
  }));
}
