import type { Configuration } from '../configuration/configuration.ts';
import { ConfigurationFacts, type Definition } from '../configuration/configuration-facts.ts';
import type { ChangeOperation } from './configuration-change.ts';
import { ENTITY_KINDS, ENTITY_LISTS, type Entity, entityId } from './entity.ts';

/** The cluster option that makes harmful deletions need consent. */
export const DELETION_PROTECTION = 'deletion-protection';

/** What the status says about where a resource is active. */
export interface Whereabouts {
  readonly id: string;
  readonly role: string;
  readonly nodes: readonly string[];
  readonly mayRunOn?: readonly string[];
  /** Why a stopped resource is not being started; null if it is. */
  readonly reason?: string | null;
  readonly disabled?: boolean;
  /** Present while the resource only pauses in a crash loop. */
  readonly backoff?: unknown;
  readonly reasonParts?: { readonly waiting?: true };
}

/** What a change deletes, before it is known which of the resources run. */
export interface Deletions {
  /** The primitives and bundles, except fence devices. A rename counts, because it stops the resource. */
  readonly services: readonly string[];
  /** Describes the last fence device, the last alert and the protection itself, as far as they are deleted. */
  readonly safeguards: readonly string[];
}

const MAX_NAMED = 10;

/** Returns whether harmful deletions from this configuration need consent. */
export function isDeletionProtected(configuration: Configuration): boolean {
  return new ConfigurationFacts(configuration).value(DELETION_PROTECTION);
}

/** Returns what the operations delete. They need not have been validated. */
export function deletionsBy(before: Configuration, operations: readonly ChangeOperation[]): Deletions {
  const after = roughlyApplied(before, operations);
  const [old, next] = [new ConfigurationFacts(before), new ConfigurationFacts(after)];
  const isSame = before.resources === after.resources && before.templates === after.templates;
  const [had, has] = isSame ? [[], []] : [[...old.definitions()], [...next.definitions()]];
  const remaining = new Set(has.filter((each) => !isDevice(each)).map(({ id }) => id));
  const devices = has.some(isDevice) ? [] : had.filter(isDevice).map(({ id }) => id);
  const alerts = after.alerts.length > 0 ? [] : before.alerts.map(({ attributes }) => attributes.id ?? '');
  // Only an explicit `false` turns the protection off. An omission is what a wrong file looks like.
  const isOmitted = old.value(DELETION_PROTECTION) && next.option(DELETION_PROTECTION) === undefined;
  return {
    services: had.filter((each) => !isDevice(each) && !remaining.has(each.id)).map(({ id }) => id),
    safeguards: [
      ...named('the last fence device', devices),
      ...named('the last alert', alerts),
      ...(isOmitted ? [`the option ${DELETION_PROTECTION}`] : []),
    ],
  };
}

/** Describes the deletions that need consent, or returns undefined. A resource of unknown state counts as running. */
export function describeHarm(
  { services, safeguards }: Deletions,
  resources: readonly Whereabouts[],
): string | undefined {
  // A resource that is between a stop and its next start counts as running.
  const isDue = ({ disabled, reason, reasonParts, backoff }: Whereabouts) =>
    !disabled && (reason === null || reasonParts?.waiting === true || backoff !== undefined);
  const isStopped = (each: Whereabouts) =>
    each.role === 'Stopped' && each.nodes.length === 0 && !each.mayRunOn?.length && !isDue(each);
  const stopped = new Set(resources.filter(isStopped).map(({ id }) => id));
  const running = services.filter((id) => !stopped.has(id));
  return [...named('the running resource', running), ...safeguards].join(' and ') || undefined;
}

function named(noun: string, ids: readonly string[]): string[] {
  if (ids.length === 0) return [];
  const more = ids.length > MAX_NAMED ? ` and ${ids.length - MAX_NAMED} more` : '';
  return [`${noun}${ids.length > 1 ? 's' : ''} ${ids.slice(0, MAX_NAMED).join(', ')}${more}`];
}

function isDevice(definition: Definition): boolean {
  return definition.kind === 'primitive' && definition.class === 'stonith';
}

/** Ignores positions, revisions and validity. `applyChange` checks those, which is slow for a large change. */
export function roughlyApplied(before: Configuration, operations: readonly ChangeOperation[]): Configuration {
  let after = before;
  for (const kind of ENTITY_KINDS) {
    const own = operations.filter(
      (each) => (each.kind === 'put' ? each.entity.kind : each.entityKind) === kind,
    );
    if (own.length === 0) continue;
    const list = ENTITY_LISTS[kind];
    const values = new Map<string, unknown>(
      before[list].map((value) => [entityId({ kind, value } as Entity), value]),
    );
    for (const each of own)
      if (each.kind === 'put') values.set(entityId(each.entity), each.entity.value);
      else values.delete(each.id);
    after = { ...after, [list]: [...values.values()] };
  }
  return after;
}
