import { virtualIpsOf } from '../configuration/address-agents.ts';
import type { ConfigurationFacts } from '../configuration/configuration-facts.ts';
import { isLinkLocal } from '../values/address-list.ts';

/** A service that no longer has `guarantee=availability`. A node with the old configuration may still start it. */
export interface WithdrawnService {
  readonly id: string;
  /** What identifies it under another id: its agent with its parameters, and its IP addresses. */
  readonly identities: readonly string[];
}

/** Returns the services that lose `guarantee=availability` in a change, also by being deleted or redefined. */
export function withdrawnServices(before: ConfigurationFacts, after: ConfigurationFacts): WithdrawnService[] {
  return [...before.primitives.keys()].flatMap((id) => {
    if (!before.prefersAvailability(id)) return [];
    const kept = after.prefersAvailability(id) ? identitiesOf(after, id) : [];
    const identities = identitiesOf(before, id).filter((each) => !kept.includes(each));
    return identities.length > 0 ? [{ id, identities }] : [];
  });
}

/**
 * Returns a service with `guarantee=availability` that a change configures as exclusive: under its own id, or under
 * another one with the same agent and parameters, or with the same IP address.
 *
 * @param earlier the services that earlier changes have withdrawn
 */
export function withdrawnAvailability(
  before: ConfigurationFacts,
  after: ConfigurationFacts,
  earlier: readonly WithdrawnService[] = [],
): string | undefined {
  const withdrawn = [...withdrawnServices(before, after), ...earlier];
  if (withdrawn.length === 0) return undefined;
  const byKey = new Map(
    withdrawn.flatMap(({ id, identities }) => [id, ...identities].map((key) => [key, id])),
  );
  const exclusiveKeys = (facts: ConfigurationFacts, id: string) =>
    facts.primitives.has(id) && !facts.prefersAvailability(id) ? [id, ...identitiesOf(facts, id)] : [];
  for (const id of after.primitives.keys()) {
    const key = exclusiveKeys(after, id).find(
      (each) => byKey.has(each) && !exclusiveKeys(before, id).includes(each),
    );
    if (key !== undefined) return byKey.get(key);
  }
  return undefined;
}

function identitiesOf({ primitives, resolved }: ConfigurationFacts, id: string): string[] {
  const primitive = primitives.get(id)?.primitive;
  if (primitive === undefined) return [];
  const params = resolved.params(id);
  const address = (params.get('ip') ?? params.get('ipv6addr'))?.replace(/\/.*/, '').toLowerCase();
  const whole = JSON.stringify([primitive.class, primitive.provider, primitive.type, [...params].sort()]);
  // A link-local address, such as fe80::1, may be on many networks.
  const ofSet = params.has('addresses')
    ? virtualIpsOf({ ...primitive, type: primitive.type ?? '' }, Object.fromEntries(params)).map(
        (each) => each.address,
      )
    : [];
  return [whole, ...(address ? [address] : ofSet.filter((each) => !isLinkLocal(each)))];
}
