import {
  type ClusterInformation,
  isTrue,
  parseTime,
  ReferenceIndex,
  withDefaultMonitors,
} from '@holdfast/model';
import type { ComputeOptions } from '../result.ts';
import { ClusterState } from '../state/cluster-state.ts';
import { unpackAbsentNodes } from './absent-nodes.ts';
import { unpackBundle } from './bundles.ts';
import { unpackHistories } from './histories.ts';
import { HistoryIndex } from './history-index.ts';
import { unpackNodeStates } from './node-status.ts';
import { unpackNodes } from './nodes.ts';
import { readOptions } from './options.ts';
import { linkRemoteNodes, unpackGuestConnections } from './remote-nodes.ts';
import { unpackResource } from './resources.ts';
import { unpackTickets } from './tickets.ts';
import { configuresUnfencing } from './unfencing-configured.ts';
import type { UnpackContext } from './unpack-context.ts';
import { usableResource } from './usable-resource.ts';

/** Unpacks configuration and status into the working state, without assigning. This suffices for a status display. */
export function unpackCluster(input: ClusterInformation, options: ComputeOptions = {}): ClusterState {
  return unpackInput(input, options).state;
}

/** Like `unpackCluster`, but returns the context with which the instances of lost nodes can be added. */
export function unpackInput(given: ClusterInformation, options: ComputeOptions): UnpackContext {
  const advice = options.pacemakerCompatible ? undefined : given.monitorAdvice;
  const input = advice
    ? { ...given, configuration: withDefaultMonitors(given.configuration, advice) }
    : given;
  const { configuration } = input;
  const nowSeconds = options.nowSeconds ?? executionTime(input);
  const references = new ReferenceIndex(options.definitions ?? configuration);
  let recheckAt = 0;
  const rule = {
    nowSeconds,
    utcOffsetSeconds: input.utcOffsetSeconds ?? 0,
    ruleById: references.ruleById,
    nextChange: (seconds: number): void => {
      if (seconds > nowSeconds && (recheckAt === 0 || seconds < recheckAt)) recheckAt = seconds;
    },
  };
  const clusterOptions = readOptions(input, references, rule);
  const state = new ClusterState({
    input,
    options: clusterOptions,
    nowSeconds,
    quorate: isTrue(input.header['have-quorum']),
    explained: options.explain,
    pacemakerCompatible: options.pacemakerCompatible,
  });
  const context: UnpackContext = {
    state,
    references,
    templates: new Map(configuration.templates.map((template) => [template.id, template])),
    resourceDefaults: configuration.resourceDefaults,
    nodesSeen: 0,
    instancesMade: 0,
    replicaCounts: new Map(),
    baseRule: { ...rule, nextChange: (seconds) => state.recheckBy(seconds) },
    histories: new HistoryIndex(),
    stopNeeded: [],
    removedFillers: [],
    resourcesById: new Map(),
    resourcesIndexed: 0,
  };
  state.context = context;
  if (recheckAt > 0) state.recheckBy(recheckAt);
  if (clusterOptions.haveWatchdog) state.haveFenceDevice = true;
  state.haveUnfencing = configuresUnfencing(configuration);
  for (const tag of configuration.tags) state.tags.set(tag.id, tag);
  unpackNodes(context);
  unpackResources(context);
  unpackGuestConnections(context);
  // Resources with a higher priority are assigned first.
  state.resources.sort((a, b) => b.priority - a.priority);
  linkRemoteNodes(context);
  unpackTickets(state);
  unpackNodeStates(context);
  unpackHistories(context);
  unpackAbsentNodes(context, ['left', 'stalled']);
  return context;
}

function executionTime(input: ClusterInformation): number {
  const text = input.header['execution-date'];
  if (text === undefined) return 0;
  return /^\d+$/.test(text) ? Number(text) : (parseTime(text) ?? 0);
}

function unpackResources(context: UnpackContext): void {
  const { state } = context;
  for (const resource of state.input.configuration.resources) {
    const usable = usableResource(context, resource);
    if (usable?.kind === 'bundle') state.resources.push(unpackBundle(context, usable));
    else if (usable) state.resources.push(unpackResource(context, usable, undefined));
  }
}
