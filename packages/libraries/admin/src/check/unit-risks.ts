import type { ControlClient, MachinesReport } from '@holdfast/client';
import { type Configuration, HoldfastError, namedAgents } from '@holdfast/model';
import { describeUnitRisk, UNIT_RISK_KINDS } from '@holdfast/protocol';

const UNIT_AGENT = /^(?:systemd|service):/;

/** Describes each way in which systemd could start a resource beside the cluster's own instance, with the remedy. */
export function describeUnitRisks({
  machines,
}: MachinesReport): { readonly text: string; readonly action: string }[] {
  const found = machines
    .flatMap(({ node, unitRisks = [] }) => unitRisks.map((risk) => ({ node, risk })))
    // The daemon may be of another version.
    .filter(({ risk }) => UNIT_RISK_KINDS.includes(risk.kind));
  const groups = Map.groupBy(found, ({ risk }) => describeUnitRisk(risk, []).text);
  return [...groups.values()].map((places) =>
    describeUnitRisk(places[0]!.risk, [...new Set(places.map(({ node }) => node))]),
  );
}

/** Returns warnings about the units that a change adds. */
export async function unitRiskWarnings(
  client: Pick<ControlClient, 'machines'>,
  before: Configuration,
  after: Configuration,
): Promise<string[]> {
  if (before.resources === after.resources && before.templates === after.templates) return [];
  const known = namedAgents(before);
  const added = [...namedAgents(after).keys()].filter((agent) => UNIT_AGENT.test(agent) && !known.has(agent));
  if (added.length === 0) return [];
  try {
    return describeUnitRisks(await client.machines(added)).map(({ text, action }) => `${text}; ${action}`);
  } catch (error) {
    // A CIB file has no hosts, and a user may lack the right to ask them. Advice must not fail the change.
    if (error instanceof HoldfastError) return [];
    throw error;
  }
}
