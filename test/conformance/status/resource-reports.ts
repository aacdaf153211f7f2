import { parseCib } from '@holdfast/formats';
import { type ClusterInformation, primitivesOf } from '@holdfast/model';
import { policyAnswer } from '@holdfast/node';
import { computeTransition } from '@holdfast/policy-engine';
import type { ResourceReport } from '@holdfast/protocol';
import { reportResources } from '../../../packages/core/status/src/resource-reports.ts';
import {
  byResource,
  type InstancesByResource,
} from '../../../packages/core/status/src/resource-state-cache.ts';

/** Builds the resource status reports from the given instances. */
export function reportsFor(
  { configuration }: ClusterInformation,
  found: InstancesByResource,
): ResourceReport[] {
  const containers = configuration.resources.flatMap((resource) =>
    primitivesOf(resource).map(
      ({ id }) => [id, { parents: id === resource.id ? [] : [resource.id] }] as const,
    ),
  );
  const primitives = new Map(containers);
  const bundles = configuration.resources.filter(({ kind }) => kind === 'bundle').map(({ id }) => id);
  const nothing = {
    held: new Set<string>(),
    away: new Set<string>(),
    refused: new Map(),
    unusable: new Map(),
    waits: new Map(),
    reasons: {},
    postponed: new Map(),
    nextRetry: () => undefined,
  };
  return reportResources({ primitives, bundles, found, ...nothing });
}

/** Builds the resource status reports for a CIB at a time in epoch seconds. */
export function reportsOfDocument(document: string, nowSeconds: number): ResourceReport[] {
  const cluster = parseCib(document);
  return reportsFor(cluster, byResource(policyAnswer(computeTransition(cluster, { nowSeconds })).instances));
}
