import { type ResourceReport, withBundlesJoined } from '@holdfast/protocol';
import type { StatusView } from './status-view.ts';

/** Lowest feature level at which every daemon applies the ACLs to the `parts` of a report. */
const BUNDLE_REPORTS_LEVEL = 7;

/** Reports each bundle as one resource. During an upgrade, its containers and addresses are reported separately. */
export function joinBundles({ replica }: StatusView, reports: readonly ResourceReport[]): ResourceReport[] {
  const { featureLevel, configuration } = replica.state;
  if (featureLevel < BUNDLE_REPORTS_LEVEL) return [...reports];
  return withBundlesJoined(reports, configuration.configuration.resources);
}
