import { type ResourceReport, type StatusReport, warningsOf } from '@holdfast/protocol';

/** An instance that runs, although its agent doubts that it serves its clients. */
export interface DegradedInstance {
  readonly resource: ResourceReport;
  readonly node: string;
  /** What its agent has reported, as a clause that names the resource. */
  readonly problem: string;
}

/** Returns the degraded instances on which planned work must not rely. A timer's failed job says nothing about a move. */
export function degradedInstances(
  status: Pick<StatusReport, 'resources' | 'warnings' | 'warningDetails'>,
): DegradedInstance[] {
  return warningsOf(status).flatMap(({ code, resources, nodes: [node], text, fact = text }) => {
    const resource = code === 'AGENT_DEGRADED' && status.resources.find(({ id }) => resources.includes(id));
    if (!resource || node === undefined || resource.agent.endsWith('.timer')) return [];
    return { resource, node, problem: fact.replace(/\.$/, '') };
  });
}
