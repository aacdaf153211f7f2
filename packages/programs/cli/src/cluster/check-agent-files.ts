import type { AgentsReport } from '@holdfast/client';
import type { Finding } from './finding.ts';

/** Reports the agents whose metadata cannot be read, with one finding for all nodes that have the same problem. */
export function checkAgentFiles({ unreadable = [] }: Pick<AgentsReport, 'unreadable'> = {}): Finding[] {
  const alike = Map.groupBy(unreadable, ({ agent, problem }) => `${agent} ${problem}`);
  return [...alike.values()].map((all) => {
    const { agent, problem, cannotRun } = all[0]!;
    const nodes = all.map(({ node }) => node).sort();
    const what = cannotRun ? `${agent} cannot run` : `the metadata of ${agent} cannot be read`;
    return {
      level: cannotRun ? 'problem' : 'advice',
      subject: 'agents',
      text: `${what} on ${nodes.join(', ')}: ${problem}`,
      action: 'repair the agent, or install its previous version',
    };
  });
}
