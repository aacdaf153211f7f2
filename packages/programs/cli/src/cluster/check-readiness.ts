import { type CheckInput, type Finding, finding } from './finding.ts';

/** Lists the nodes that are not known to be ready to take over a resource. */
export function checkReadiness({ status: { readiness = [] } }: CheckInput): Finding[] {
  return readiness.map(({ resource, nodes, state, reason }) => {
    const where = nodes.join(', ');
    if (state === 'unready')
      return finding('NODE_NOT_READY', `${resource} is not ready to run on ${where}: ${reason}`, null);
    if (state === 'unchecked')
      return finding('READINESS_UNKNOWN', `${resource} is not checked on ${where}: ${reason}`, null);
    return {
      ...finding('FILES_DIFFER', `${resource} would change in a takeover by ${where}: ${reason}`, null),
      level: 'advice',
    };
  });
}
