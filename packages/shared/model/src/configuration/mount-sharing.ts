// Which mounts of one disk may exist on several nodes at once. The validation and the filesystem agent both use this.

/** The meta attribute that declares that no other node uses the device of a filesystem resource. */
export const NODE_LOCAL = 'node-local';

/** Filesystems on a disk that coordinate their nodes. */
const CLUSTER_TYPES = ['gfs2', 'ocfs2', 'gpfs', 'vxfs', 'cvfs', 'cxfs', 'acfs'];
/** Filesystems that cannot be written. */
const IMMUTABLE_TYPES = ['squashfs', 'erofs', 'cramfs', 'iso9660'];

/** Returns whether a filesystem on a disk stays intact if several nodes mount it for writing. */
export function isShareableType(fstype: string, options: readonly string[]): boolean {
  if (options.includes('lockproto=lock_nolock')) return false;
  return CLUSTER_TYPES.includes(fstype) || IMMUTABLE_TYPES.includes(fstype);
}

/** As in mount(8), the last of two conflicting options wins. */
export function isReadOnlyMount(options: readonly string[]): boolean {
  return options.findLast((each) => each === 'ro' || each === 'rw') === 'ro';
}

export function isBindMount(options: readonly string[]): boolean {
  return options.includes('bind') || options.includes('rbind');
}
