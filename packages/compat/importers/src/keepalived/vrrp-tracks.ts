import { numberIn } from './block-reader.ts';
import { defaultWeight, type HealthChecks } from './health-checks.ts';
import type { ReportOutcome } from './line-outcomes.ts';
import type { KeepalivedStatement } from './parse-keepalived.ts';
import { OWNER_PRIORITY, type VrrpInstance } from './vrrp-instance.ts';

/** An entry of the parameter `track` of `ocf:holdfast:tracker`. */
export interface Track {
  readonly kind: 'script' | 'interface' | 'file';
  readonly name: string;
  /** With 0, a failure removes the virtual IPs from the node. */
  readonly weight: number;
  readonly isReverse: boolean;
}

interface TrackContext {
  readonly checks: HealthChecks;
  readonly report: ReportOutcome;
}

const KINDS = ['interface', 'script', 'process', 'file'] as const;
const INTERFACE_NAME = /^[^\s;/]+$/;

/** Returns and reports everything that one host tracks for a service: its instances, and its sync group if any. */
export function readTracks(
  instances: readonly VrrpInstance[],
  group: VrrpInstance | undefined,
  context: TrackContext,
): Track[] {
  const { checks, report } = context;
  const tracks = new Map<string, Track>();
  // keepalived also tracks the interfaces of the instance, its addresses and its routes.
  for (const { nic, addresses, routes, settings } of instances) {
    const nics = [nic, ...addresses.map((each) => each.nic), ...routes.map((each) => each.nic)];
    for (const name of nics)
      if (
        name &&
        INTERFACE_NAME.test(name) &&
        (name !== nic || settings.all('dont_track_primary').length === 0)
      )
        tracks.set(`interface ${name}`, { kind: 'interface', name, weight: 0, isReverse: false });
  }
  for (const owner of [...(group ? [group] : []), ...instances])
    for (const kind of KINDS)
      for (const line of owner.settings.entries(`track_${kind}`)) {
        const limited = limitWeight(readTrack(kind, line, owner, report), line, owner, group, report);
        if (limited === undefined) continue;
        const name =
          kind === 'interface'
            ? INTERFACE_NAME.exec(limited.name)?.[0]
            : checks.use(owner.host, kind, limited.name);
        if (name === undefined) {
          report(line, ['dropped', `${owner.host.name} has no usable ${kind} of this name`]);
          continue;
        }
        const track = { ...limited, name };
        const earlier = tracks.get(`${track.kind} ${track.name}`);
        if (earlier === undefined) tracks.set(`${track.kind} ${track.name}`, track);
        else if (earlier.weight !== 0 || track.weight !== 0 || earlier.isReverse !== track.isReverse)
          report(line, ['dropped', `is already tracked with weight ${earlier.weight}`]);
      }
  return [...tracks.values()];
}

/** Parses `NAME [weight N [reverse|noreverse]]`. */
function readTrack(
  kind: (typeof KINDS)[number],
  line: KeepalivedStatement,
  { host }: VrrpInstance,
  report: ReportOutcome,
): Track {
  const [name = '', ...rest] = line.words;
  const check = kind === 'interface' ? { weight: 0, isReverse: false } : defaultWeight(host, kind, name);
  const weight = rest[0] === 'weight' ? numberIn(rest[1], -254, 254) : undefined;
  const direction = weight !== undefined && /^(no)?reverse$/.test(rest[2] ?? '') ? rest[2] : undefined;
  const options = [
    ...(weight === undefined ? [] : ['weight']),
    ...(direction === undefined ? [] : [direction]),
  ];
  const unread = rest.slice(weight === undefined ? 0 : options.length + 1);
  if (unread.length > 0)
    report(line, ['changed', `tracked without "${unread.join(' ')}", which is not understood`]);
  const track: Track = {
    kind: kind === 'process' ? 'script' : kind,
    name,
    weight: Math.trunc(weight ?? check.weight),
    isReverse: direction === undefined ? check.isReverse : direction === 'reverse',
  };
  const effect =
    track.weight === 0 ? 'can keep the virtual IPs off this node' : 'changes the priority of this node';
  report(line, ['kept', effect], options);
  return track;
}

/** Applies keepalived's limits on weights, which an address owner and the members of a sync group cannot have. */
function limitWeight(
  track: Track,
  line: KeepalivedStatement,
  owner: VrrpInstance,
  group: VrrpInstance | undefined,
  report: ReportOutcome,
): Track | undefined {
  const isMember = group !== undefined && owner !== group;
  if (track.weight === 0 || (!isMember && owner.priority !== OWNER_PRIORITY)) return track;
  if (isMember && group.settings.all('sync_group_tracking_weight').length > 0) {
    report(line, ['changed', 'changes the priority of the whole sync group']);
    return track;
  }
  const where = isMember ? 'in a member of a sync group' : `with priority ${OWNER_PRIORITY}`;
  if (track.kind === 'file' ? track.weight === 1 : track.kind === 'interface' && isMember) {
    report(line, ['changed', `tracked with weight 0, because keepalived ignores the weight ${where}`]);
    return { ...track, weight: 0 };
  }
  return void report(line, ['dropped', `keepalived ignores a check with a weight ${where}`]);
}

export function trackParameter(tracks: readonly Track[]): string | undefined {
  const entries = tracks.map(
    ({ kind, name, weight, isReverse }) =>
      `${kind} ${name}${weight === 0 ? '' : ` weight ${weight}`}${isReverse ? ' reverse' : ''}`,
  );
  return entries.join('; ') || undefined;
}
