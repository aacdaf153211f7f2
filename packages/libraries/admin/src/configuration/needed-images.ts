import type { ImageRequest } from '@holdfast/client';
import {
  type Configuration,
  type GraphAction,
  INFINITY_SCORE,
  isTrue,
  ownershipSubject,
  plainValue,
  resourceParts,
} from '@holdfast/model';
import type { PolicyResult } from '@holdfast/policy-engine';
import { IMAGE_RUNTIMES } from '@holdfast/protocol';
import type { Preview } from './change-preview.ts';

/** An image that a change needs on a node. */
export interface NeededImage extends ImageRequest {
  /** Whether the change stops a running container whose replacement starts from this image on this node. */
  readonly interrupts: boolean;
  /** Whether the change adds the image to the configuration. */
  readonly isNew: boolean;
}

/** Returns the images of the configured containers, with an empty string for one that a rule or reference selects. */
export function configuredImages({ templates, resources }: Configuration): Set<string> {
  const images = new Set<string>();
  const containerTemplates = new Set(templates.filter(runtimeOf).map(({ id }) => id));
  for (const each of [...templates, ...resources].flatMap(resourceParts)) {
    if (each.kind === 'bundle') images.add(each.container.attributes.image ?? '');
    if (each.kind !== 'primitive' && each.kind !== 'template') continue;
    if (runtimeOf(each) || (each.kind === 'primitive' && containerTemplates.has(each.template ?? '')))
      images.add(plainValue(each.params, 'image') ?? '');
  }
  return images;
}

/**
 * Returns the images of the containers that a change would restart or move, on the nodes where they would start. A new
 * image is also needed on every online node to which its container may fail over.
 */
export async function neededImages({ now, after }: Preview): Promise<NeededImage[]> {
  const { computeStableTransition, executionDate } = await import('@holdfast/what-if');
  const options = { explain: true, scores: false, nowSeconds: executionDate(now) ?? 0 };
  const planned = computeStableTransition(after, options);
  const unrelated = new Set(actionsOf(computeStableTransition(now, options), 'start').map(startKey));
  const stopped = new Set(actionsOf(planned, 'stop').map(resourceOf));
  const known = configuredImages(now.configuration);
  const found = new Map<string, NeededImage>();
  for (const start of actionsOf(planned, 'start')) {
    const { image, allow_pull: pull } = start.attributes;
    const runtime = start.resource && runtimeOf(start.resource);
    if (!runtime || image === undefined || unrelated.has(startKey(start))) continue;
    const isNew = !known.has(image);
    const target = start.onNode ?? '';
    for (const node of [target, ...(isNew ? allowedNodes(planned, after.configuration, start) : [])]) {
      const interrupts = node === target && stopped.has(resourceOf(start));
      const key = `${node} ${runtime} ${image}`;
      if (interrupts || (isNew && !found.has(key)))
        found.set(key, { node, runtime, image, pull: isTrue(pull), interrupts, isNew });
    }
  }
  return [...found.values()];
}

function runtimeOf(agent: { readonly provider?: string; readonly type?: string }) {
  return agent.provider === 'heartbeat' ? IMAGE_RUNTIMES.find((each) => each === agent.type) : undefined;
}

function actionsOf({ graph }: PolicyResult, operation: string): GraphAction[] {
  return graph.synapses
    .map(({ action }) => action)
    .filter((action) => action.kind === 'resource' && action.operation === operation);
}

function resourceOf({ resource }: GraphAction): string {
  return ownershipSubject(resource?.id ?? '').resource;
}

function startKey(start: GraphAction): string {
  return `${resourceOf(start)} ${start.onNode} ${start.attributes.image}`;
}

/** Returns the online nodes that no location constraint excludes. Other obstacles, such as standby, are temporary. */
function allowedNodes(
  { explanation, state }: PolicyResult,
  { constraints }: Configuration,
  start: GraphAction,
): string[] {
  const locations = constraints.flatMap((each) => (each.kind === 'location' ? [each.id] : []));
  const lasting = new Set(['#not-allowed', ...locations]);
  const own = explanation.find(({ resource }) => ownershipSubject(resource).resource === resourceOf(start));
  return (own?.nodes ?? [])
    .filter(({ node }) => state.nodesByName.get(node)?.online)
    .filter(({ contributions }) =>
      contributions.every(({ source, score }) => score > -INFINITY_SCORE || !lasting.has(source)),
    )
    .map(({ node }) => node);
}
