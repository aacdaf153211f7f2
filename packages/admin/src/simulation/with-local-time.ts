import type { ClusterInformation } from '@holdfast/model';

/** Dates in rules without a zone are those of this machine, unless the input says otherwise. */
export function withLocalTime(information: ClusterInformation): ClusterInformation {
  return { utcOffsetSeconds: -new Date().getTimezoneOffset() * 60, ...information };
}
