import { describeUnitRisks } from '@holdfast/admin';
import type { AgentsReport, NodeReport } from '@holdfast/client';
import { assess } from '@holdfast/health';
import { clockSkews, MAX_CLOCK_SKEW_MS } from '@holdfast/protocol';
import { type CheckInput, type Finding, finding, good, listOf } from './finding.ts';

/** Confirms that all nodes are online, or names the absent and silent ones that the status has no problem for. */
export function checkNodes({ status, machines }: CheckInput): Finding[] {
  const { nodes, votes, quorate } = status;
  const absent = nodes.filter(({ state }) => state !== 'online').map(({ name }) => name);
  // Without a leader, the status does not blame a node that it cannot reach.
  const reported = assess(status).problems.flatMap(({ code, subjects }) =>
    code === 'NODE_DOWN' || code === 'NODE_LOST' ? subjects : [],
  );
  const unreachable = absent
    .filter((name) => !reported.includes(name))
    .map((name) => finding('NODE_DOWN', `${name} is unreachable`));
  // A node whose links are all down is reported by the link check instead.
  const isLinked = ({ links }: NodeReport): boolean => links.length === 0 || links.some(({ up }) => up);
  const unheard = machines.unheard
    .filter((name) => nodes.some((node) => node.name === name && node.state === 'online' && isLinked(node)))
    .map((name) =>
      finding(
        'NODE_UNHEARD',
        `${name} did not report its host details: it is overloaded, or has a stalled link`,
        `check the load and the links of ${name}, and repeat this check`,
      ),
    );
  if (!quorate || absent.length > 0) return [...unreachable, ...unheard];
  const names = nodes.length > 16 ? `${nodes.length} nodes` : listOf(nodes.map(({ name }) => name).sort());
  const text = `${names}: all online, with ${votes.total} vote${votes.total === 1 ? '' : 's'}`;
  return [good('members', text), ...unheard];
}

export function checkVersions({ machines: { machines, unheard } }: CheckInput): Finding[] {
  const versions = [...new Set(machines.map(({ version }) => version))];
  if (versions.length === 1) return [good('versions', `${versions[0]} on all nodes`, unheard)];
  return [
    finding('VERSIONS_DIFFER', machines.map(({ node, version }) => `${node} runs ${version}`).join(', ')),
  ];
}

export function checkClocks({ machines: { machines, unheard } }: CheckInput): Finding[] {
  const skews = clockSkews(machines);
  if (skews.length > 0) return skews.map(({ text }) => finding('CLOCK_SKEW', text));
  if (machines.length < 2) return [];
  const unsure = machines.filter(
    ({ clockAheadMs, clockErrorMs }) =>
      Math.abs(clockAheadMs) + clockErrorMs > MAX_CLOCK_SKEW_MS && clockErrorMs > MAX_CLOCK_SKEW_MS / 10,
  );
  if (unsure.length === 0) return [good('clocks', 'within a second of each other', unheard)];
  const text = `${listOf(unsure.map(({ node }) => node))} responded too slowly to compare clocks`;
  return [finding('CLOCKS_UNCHECKED', text)];
}

export function checkAgents({
  status,
  agents: checked,
  machines: { machines, unheard },
}: CheckInput): Finding[] {
  // Without a leader the configuration is unavailable, so no agents were queried.
  if (!status.quorate) return [];
  const missing = new Map<string, string[]>();
  for (const { node, missing: agents } of machines)
    for (const agent of agents) missing.set(agent, [...(missing.get(agent) ?? []), node]);
  const broken = checkAgentFiles(checked);
  const unknown = [...new Set([...unheard, ...(checked?.unheard ?? [])])].sort();
  if (missing.size + broken.length === 0)
    return [good('agents', 'all configured agents are installed', unknown)];
  const absent = [...missing].map(
    ([agent, nodes]): Finding => ({
      ...finding('AGENT_MISSING', `${agent} is not installed on ${listOf(nodes)}`),
      level: nodes.length === machines.length ? 'problem' : 'advice',
    }),
  );
  return [...absent, ...broken];
}

export function checkUnits({ machines }: CheckInput): Finding[] {
  return describeUnitRisks(machines).map(({ text, action }) => ({
    ...finding('UNIT_UNCONTROLLED', text, action),
    level: 'advice',
  }));
}

/** Reports the agents whose metadata cannot be read, with one finding for all nodes that have the same problem. */
function checkAgentFiles({ unreadable = [] }: Pick<AgentsReport, 'unreadable'> = {}): Finding[] {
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
