import type { ClusterInformation } from '@holdfast/model';

/** Makes rule dates without a zone use this host's UTC offset, unless the input specifies its own. */
export function withLocalTime(information: ClusterInformation): ClusterInformation {
  return { utcOffsetSeconds: -new Date().getTimezoneOffset() * 60, ...information };
}
