import type { ControlClient, MachinesReport } from '@holdfast/client';
import { type Configuration, HoldfastError, namedAgents } from '@holdfast/model';

const UNIT_AGENT = /^(?:systemd|service):/;

/** Describes each unit that systemd would start at boot beside the cluster's own instance, with the remedy. */
export function enabledUnits({
  machines,
}: MachinesReport): { readonly text: string; readonly action: string }[] {
  const found = machines.flatMap(({ node, enabled = [] }) => enabled.map((agent) => ({ node, agent })));
  return [...Map.groupBy(found, ({ agent }) => agent.replace(UNIT_AGENT, ''))].map(([unit, places]) => {
    const nodes = [...new Set(places.map(({ node }) => node))].join(', ');
    return {
      text: `the unit ${unit} is enabled on ${nodes}, so a boot starts it outside the cluster's control`,
      action: `on ${nodes}, run: systemctl disable ${unit}`,
    };
  });
}

/** Returns warnings about the enabled units among those that a change adds. */
export async function enabledUnitWarnings(
  client: ControlClient,
  before: Configuration,
  after: Configuration,
): Promise<string[]> {
  if (before.resources === after.resources && before.templates === after.templates) return [];
  const known = namedAgents(before);
  const added = [...namedAgents(after).keys()].filter((agent) => UNIT_AGENT.test(agent) && !known.has(agent));
  if (added.length === 0) return [];
  try {
    return enabledUnits(await client.machines(added)).map(({ text, action }) => `${text}; ${action}`);
  } catch (error) {
    // A CIB file has no hosts, and a user may lack the right to ask them. Advice must not fail the change.
    if (error instanceof HoldfastError) return [];
    throw error;
  }
}
