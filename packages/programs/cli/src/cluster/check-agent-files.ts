import type { AgentsReport } from '@holdfast/client';
import { type Finding, finding } from './finding.ts';

/** Reports the agents whose metadata cannot be read, with one finding for all nodes that have the same problem. */
export function checkAgentFiles({ unreadable = [] }: Pick<AgentsReport, 'unreadable'> = {}): Finding[] {
  const alike = Map.groupBy(unreadable, ({ agent, problem }) => `${agent} ${problem}`);
  return [...alike.values()].map((all) => {
    const { agent, problem, cannotRun } = all[0]!;
    const nodes = all.map(({ node }) => node).sort();
    const what = cannotRun ? `${agent} cannot run` : `the metadata of ${agent} cannot be read`;
    return {
      ...finding('AGENT_BROKEN', `${what} on ${nodes.join(', ')}: ${problem}`),
      level: cannotRun ? 'problem' : 'advice',
    };
  });
}
