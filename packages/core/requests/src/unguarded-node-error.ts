import {
  type Configuration,
  ConfigurationFacts,
  GUARD_LEVEL,
  GUARDED_CLASSES,
  guardedResources,
  HoldfastError,
  unitName,
  unitOfScript,
} from '@holdfast/model';
import type { NodeContext } from '@holdfast/node';
import type { ApiRequest, ReadIndexRequest } from '@holdfast/protocol';
import { changeError, type ProposedChange } from './proposed-change.ts';

/**
 * Refuses a change that needs a new guard on an offline node, whose next boot would start the unit before the daemon
 * can write one. A ban does not exempt the node, because systemd knows nothing of it.
 */
export function unguardedNodeError(
  context: NodeContext,
  request: ApiRequest | ReadIndexRequest,
): HoldfastError | undefined {
  const { state, facts } = context.replica;
  const offline = [...state.members.values()].flatMap(({ name, status, witness }) =>
    witness || status === 'admitted' || status === 'new' ? [] : name,
  );
  if (offline.length === 0 || state.featureLevel < GUARD_LEVEL) return undefined;
  return changeError(context, request, {
    mentions: GUARDED_CLASSES,
    // The end of an exemption mentions no agent.
    concernsAll: () =>
      [...facts.primitives.values()].some(({ primitive }) => GUARDED_CLASSES.includes(primitive.class ?? '')),
    errorOf: (change) => errorOf(change, offline),
  });
}

function errorOf(
  { present, proposed }: ProposedChange,
  offline: readonly string[],
): HoldfastError | undefined {
  const [before, after] = [guardsOf(present), guardsOf(proposed)];
  for (const node of offline) {
    const guarded = new Set(before(node).map(({ unit }) => unit));
    const added = after(node).find(({ unit }) => !guarded.has(unit));
    if (added) return new HoldfastError('CONFIG_UNGUARDED', { ...added, node });
  }
  return undefined;
}

/** A guard belongs to the unit, so it still serves a resource that has got another id or class. */
function guardsOf(configuration: Configuration): (node: string) => { id: string; unit: string }[] {
  const facts = new ConfigurationFacts(configuration);
  return (node) =>
    guardedResources(facts, configuration, node).map(({ id, agent }) => {
      const name = agent.slice(agent.indexOf(':') + 1);
      const isScript = agent.startsWith('lsb:') || (agent.startsWith('service:') && name.endsWith('.sh'));
      return { id, unit: isScript ? unitOfScript(name) : unitName(name) };
    });
}
