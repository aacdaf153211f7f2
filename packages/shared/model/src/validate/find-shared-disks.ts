import { entityKey } from '../change/entity.ts';
import type { Configuration } from '../configuration/configuration.ts';
import { isBindMount, isReadOnlyMount, isShareableType, NODE_LOCAL } from '../configuration/mount-sharing.ts';
import { primitivesOf } from '../configuration/primitives-of.ts';
import { ResolvedResources } from '../configuration/resolved-resources.ts';
import { isTrue } from '../values/boolean.ts';
import type { Owner } from './exclusions.ts';
import type { Finding } from './finding.ts';
import { hasOneInstance, togetherness } from './togetherness.ts';

const OWN_AGENT = 'holdfast:filesystem';
const STOCK_AGENT = 'heartbeat:Filesystem';
/** The types of those agents. */
export const FILESYSTEM_AGENT_TYPES: readonly string[] = ['filesystem', 'Filesystem'];

/** A path outside /dev is an image only with these types. With others it may be a directory, or an export of Ceph. */
const IMAGE_TYPES = /^(ext[234]|xfs|btrfs|f2fs|jfs|vfat|exfat|ntfs3?)$/;

/** A resource that mounts a filesystem which may be made for one host. */
interface DiskMount extends Owner {
  readonly device: string;
  /** Undefined if the agent finds it out at the start. */
  readonly fstype: string | undefined;
  readonly writes: boolean;
  readonly isStock: boolean;
}

/** Configurations are immutable, and every status needs the result. */
const CACHE = new WeakMap<Configuration, readonly Finding[]>();

/** Returns whether a primitive names one of those agents itself, and not by a template. */
export function hasFilesystems({ resources }: Configuration): boolean {
  return resources.some((each) =>
    primitivesOf(each).some(({ type = '' }) => FILESYSTEM_AGENT_TYPES.includes(type)),
  );
}

/** Finds filesystems that one node could write while another has them mounted, by a clone or by a second resource. */
export function findSharedDisks(configuration: Configuration): readonly Finding[] {
  const known = CACHE.get(configuration);
  if (known) return known;
  const mounts = [...diskMounts(configuration)];
  const found = [...clonedWriters(configuration, mounts), ...separateMounts(configuration, mounts)];
  const distinct = [...new Map(found.map((each) => [each.problem, each])).values()];
  CACHE.set(configuration, distinct);
  return distinct;
}

function clonedWriters(configuration: Configuration, mounts: readonly DiskMount[]): Finding[] {
  return mounts.flatMap((mount) => {
    const { primitive, resource, device, fstype, writes, isStock } = mount;
    if (!writes || fstype === undefined || hasOneInstance(configuration, resource)) return [];
    const declaration = isStock ? 'force_clones=true' : `meta ${NODE_LOCAL}=true`;
    return finding(
      mount,
      `${primitive.id} is cloned, and would destroy the ${fstype} filesystem on ${device} by mounting it on several nodes; ` +
        `take it out of the clone, use a cluster filesystem, or set ${declaration} if each node has a disk of its own`,
    );
  });
}

function separateMounts(configuration: Configuration, mounts: readonly DiskMount[]): Finding[] {
  const areTogether = togetherness(configuration);
  return [...Map.groupBy(mounts, ({ device }) => canonicalDevice(device))].flatMap(([device, all]) =>
    all.flatMap((later, at) =>
      all
        .slice(0, at)
        .filter((each) => each.primitive.id !== later.primitive.id && (each.writes || later.writes))
        .filter((each) => !areTogether(each.resource, later.resource))
        .slice(0, 1)
        .map((earlier) =>
          finding(
            later,
            `${[earlier.primitive.id, later.primitive.id].sort().join(' and ')} would destroy the filesystem on ${device} ` +
              'by mounting it on different nodes; put them into one group, ' +
              `or set meta ${NODE_LOCAL}=true if each node has a disk of its own`,
          ),
        ),
    ),
  );
}

function finding({ primitive: { id }, resource }: Owner, problem: string): Finding {
  return { level: 'error', entity: entityKey({ kind: 'resource', value: resource }), id, problem };
}

function* diskMounts(configuration: Configuration): Generator<DiskMount> {
  const resolved = ResolvedResources.of(configuration);
  // A path in a bundle lies in its container.
  for (const resource of configuration.resources.filter(({ kind }) => kind !== 'bundle'))
    for (const primitive of primitivesOf(resource)) {
      const { provider, type } = resolved.context.templates.get(primitive.template ?? '') ?? primitive;
      const agent = `${provider}:${type}`;
      if (agent !== OWN_AGENT && agent !== STOCK_AGENT) continue;
      if (isTrue(resolved.meta(primitive.id).get(NODE_LOCAL))) continue;
      const isStock = agent === STOCK_AGENT;
      for (const params of resolved.possibleParams(primitive.id)) {
        const [device = '', written = '', text = ''] = ['device', 'fstype', 'options'].map((name) =>
          params.get(name)?.trim(),
        );
        const options = text.split(',');
        if (isStock && isTrue(params.get('force_clones'))) continue;
        if (!isDisk(device, written) || isBindMount(options) || isShareableType(written, options)) continue;
        const fstype = /^$|^auto$|,/.test(written) ? undefined : written;
        yield { primitive, resource, device, fstype, writes: !isReadOnlyMount(options), isStock };
      }
    }
}

function isDisk(device: string, fstype: string): boolean {
  const path = canonicalDevice(device);
  if (IMAGE_TYPES.test(fstype)) return path.startsWith('/');
  return path.startsWith('/dev/') && !/^(tmpfs|ramfs|none|fuse\b.*)$/.test(fstype);
}

/** Returns one name for the spellings of a device that can be recognized without a host. The agent finds the rest. */
function canonicalDevice(device: string): string {
  const tagged = device.replace(/^(-U|--uuid)[\s=]*/, 'UUID=').replace(/^(-L|--label)[\s=]*/, 'LABEL=');
  const [, tag, value] = /^((?:PART)?(?:UUID|LABEL))="?([^"]*)"?$/.exec(tagged) ?? [];
  if (tag !== undefined) return `/dev/disk/by-${tag.toLowerCase()}/${value}`;
  const path = device.replace(/\/(\.?\/)+/g, '/');
  // The device mapper joins the names of the volume group and the volume with a hyphen, and doubles their own.
  const [, group, volume] = /^\/dev\/mapper\/((?:[^-]|--)+)-((?:[^-]|--)+)$/.exec(path) ?? [];
  return volume === undefined ? path : `/dev/${`${group}/${volume}`.replaceAll('--', '-')}`;
}
