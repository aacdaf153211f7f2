import type { ConfigurationFacts } from '../configuration/configuration-facts.ts';

/**
 * Returns a resource that loses `guarantee=availability` but stays configured, under its own id or under another one
 * with the same agent and parameters, or with the same IP address.
 */
export function withdrawnAvailability(
  before: ConfigurationFacts,
  after: ConfigurationFacts,
): string | undefined {
  const lost = [...before.primitives.keys()].filter(
    (id) => before.prefersAvailability(id) && !after.prefersAvailability(id),
  );
  const kept = lost.find((id) => after.primitives.has(id));
  if (kept !== undefined || lost.length === 0) return kept;
  const deleted = new Map(lost.flatMap((id) => identitiesOf(before, id).map((key) => [key, id])));
  for (const id of after.primitives.keys()) {
    if (after.prefersAvailability(id)) continue;
    const key = identitiesOf(after, id).find((each) => deleted.has(each));
    if (key !== undefined && !identitiesOf(before, id).includes(key)) return deleted.get(key);
  }
  return undefined;
}

function identitiesOf({ primitives, resolved }: ConfigurationFacts, id: string): string[] {
  const primitive = primitives.get(id)?.primitive;
  if (primitive === undefined) return [];
  const params = resolved.params(id);
  const address = (params.get('ip') ?? params.get('ipv6addr'))?.replace(/\/.*/, '').toLowerCase();
  const whole = JSON.stringify([primitive.class, primitive.provider, primitive.type, [...params].sort()]);
  return address ? [whole, address] : [whole];
}
