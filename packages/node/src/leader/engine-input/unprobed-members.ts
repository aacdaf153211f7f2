import type { ActionGraph, ClusterInformation, Constraint, GraphAction } from '@holdfast/model';
import { isProbe, placeOf } from '@holdfast/transition';
import type { NodeContext } from '../../node-context.ts';
import { holdingSubject } from '../../replicated/configuration-facts.ts';
import type { MemberBoard } from '../members/member-board.ts';
import type { CopiesInCare } from './copies-in-care.ts';

/**
 * Members that have come back empty and are still being probed, while others could do their work. A probe may take long
 * or hang, and until all have answered nothing starts there (rule 6): what is recovered or moved has to go elsewhere
 * meanwhile, or stay where it is.
 */
export function notYetPlaces({ replica }: NodeContext, board: MemberBoard): readonly string[] {
  const all = [...replica.state.members.values()].filter(
    ({ status, witness }) => status === 'admitted' && !witness,
  );
  const unprobed = all.filter(({ probed }) => !probed);
  if (unprobed.length === 0 || unprobed.length === all.length) return [];
  const holders = new Set([...replica.state.holders.values()].flat().map(({ node }) => node));
  return unprobed
    .filter(({ name, incarnation }) => {
      const histories = board.current(name, incarnation)?.histories;
      if (histories === undefined || holders.has(name)) return false;
      return [...histories.values()].every(({ copy }) => copy === undefined);
    })
    .map(({ name }) => name);
}

/** The engine's input with nothing placed on these members. They are probed all the same. */
export function withoutPlaces(input: ClusterInformation, members: readonly string[]): ClusterInformation {
  if (members.length === 0) return input;
  const { configuration } = input;
  const bans = members.map(
    (node): Constraint => ({
      kind: 'location',
      id: `holdfast-${node}-is-being-probed`,
      pattern: '.*',
      node,
      score: '-INFINITY',
      sets: [],
      rules: [],
    }),
  );
  return {
    ...input,
    configuration: { ...configuration, constraints: [...configuration.constraints, ...bans] },
  };
}

/**
 * True if nothing elsewhere has to wait for a probe of a member that has just come back: it looks for a copy that would
 * have run beside another one, or for one of many.
 */
export function isAside(
  { replica }: NodeContext,
  { care, board }: { care: CopiesInCare; board: MemberBoard },
  action: GraphAction,
): boolean {
  const member = placeOf(action);
  const { resource } = action;
  if (!resource || !isProbe(action) || replica.state.members.get(member)?.probed !== false) return false;
  const role = replica.facts.promotedRole(resource.id);
  if (role !== undefined && !care.wasBeside(member, role)) return false;
  if (replica.facts.isExclusive(resource.id)) return care.wasBeside(member, resource.id);
  // An instance that survived a restart of the daemon counts against clone-max.
  const entry = board.get(member);
  const hasBooted = entry !== undefined && entry.bootSince === entry.incarnation;
  return hasBooted || replica.facts.runsEverywhere(holdingSubject(resource.id).resource);
}

/** The plan without the waits of actions elsewhere for these probes. */
export function withoutWaits(graph: ActionGraph, isFree: (action: GraphAction) => boolean): ActionGraph {
  const places = new Map<number, string>();
  for (const { action } of graph.synapses) if (isFree(action)) places.set(action.id, placeOf(action));
  if (places.size === 0) return graph;
  const synapses = graph.synapses.map((synapse) => {
    const { action, inputs } = synapse;
    const place = placeOf(action);
    const left = inputs.filter((input) => {
      const probed = places.get(input);
      return probed === undefined || probed === place;
    });
    return left.length === inputs.length ? synapse : { ...synapse, inputs: left };
  });
  return { ...graph, synapses };
}
