/** The meta attribute with which a DRBD resource is promoted although nothing keeps old data from being promoted. */
export const UNFENCED_PROMOTION = 'unfenced-promotion';

/**
 * Lowest feature level at which such a promotion is refused. A rolling upgrade promotes on upgraded nodes, and must not
 * lose the service before the status could warn.
 */
export const DRBD_FENCING_LEVEL = 11;

/** What to do about a resource without fencing. */
export const DRBD_FENCING_ADVICE =
  'set "fencing resource-and-stonith" and the handler fence-peer as in docs/drbd.md, or use the quorum of DRBD 9';

/**
 * Prints what `drbdadm` would run to bring a resource up and to fence its peer. Unlike `drbdadm dump`, these dry runs
 * include what the resource inherits from the section `common`. A stacked resource needs `-S`.
 */
const DRY_RUNS = `for stacked in '' -S; do
  drbdadm -c "$1" $stacked -d up "$2" || continue
  drbdadm -c "$1" $stacked -d fence-peer "$2"
  break
done`;

/** Returns the command that prints the settings of a resource of `ocf:linbit:drbd`, given its parameters. */
export function drbdSettingsCommand(name: string, configurationFile: string | undefined) {
  return { file: '/bin/sh', args: ['-c', DRY_RUNS, 'sh', configurationFile || '/etc/drbd.conf', name] };
}

/**
 * Judges the output of that command: whether a primary that loses its peer stops writing until the peer cannot be
 * promoted. Returns undefined if the output has no settings.
 */
export function isDrbdFenced(output: string): boolean | undefined {
  if (!/^\S*drbdsetup\S* /m.test(output)) return undefined;
  const quorum = / --quorum=(\S+)/.exec(output)?.[1];
  if (quorum === 'majority' || quorum === 'all' || Number(quorum) > 1) return true;
  return output.includes(' --fencing=resource-and-stonith') && /^\/bin\/sh -c \S/m.test(output);
}
