import type { ReadSnapshot } from '../replicated/snapshot-data.ts';

/** Adds the fields that the snapshots of early releases lack. */
export function upgradeSnapshot(data: ReadSnapshot): ReadSnapshot {
  return {
    ...data,
    members: data.members.map((member) => ({
      ...member,
      life: member.life ?? null,
      outdated: member.outdated ?? false,
      watchdogRound: member.watchdogRound ?? 0,
    })),
    replaced: data.replaced ?? [],
    recovery: data.recovery ?? null,
    featureLevel: data.featureLevel ?? 1,
    unsafeSince: data.unsafeSince ?? 0,
    unsafeKnown: data.unsafeKnown ?? true,
  };
}
