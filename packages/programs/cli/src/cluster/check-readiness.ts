import type { CheckInput, Finding } from './finding.ts';

/** Lists the nodes that are not known to be ready to take over a resource. */
export function checkReadiness({ status: { readiness = [] } }: CheckInput): Finding[] {
  return readiness.map(({ resource, nodes, state, reason }) => {
    const where = nodes.join(', ');
    const texts = {
      unready: `${resource} is not ready to run on ${where}`,
      ahead: `${resource} would change in a takeover by ${where}`,
      unchecked: `${resource} is not checked on ${where}`,
    };
    return {
      level: state === 'unready' ? 'problem' : 'advice',
      subject: 'takeover',
      text: `${texts[state]}: ${reason}`,
    };
  });
}
