import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { ConfigurationDraft, readStatements } from '@holdfast/formats';
import type { ClusterInformation, Configuration, NodeState } from '@holdfast/model';
import { ROOT } from './source-files.ts';

export const NODES = ['n1', 'n2', 'n3'];
const CRM_BLOCK = /^( *)```crm(?: \S+)?\n([\s\S]*?)^\1```$/gm;

/** Returns the contents of a page's fenced `crm` blocks. */
export function snippetsOf(page: string): string[] {
  const text = readFileSync(join(ROOT, 'docs', page), 'utf8');
  return [...text.matchAll(CRM_BLOCK)].map((match) => match[2] ?? '');
}

/** Loads the snippets one after another into a three-node cluster, as `holdfast configure load` does. */
export function load(snippets: readonly string[]): Configuration {
  const draft = new ConfigurationDraft();
  for (const text of [...NODES.map((name) => `node ${name}`), ...snippets])
    draft.update(readStatements(text));
  return draft.configuration();
}

/** Returns the state of an online node without resources. The agents of `pg` and `db` have set promotion scores. */
export function onlineNode(name: string, index: number): NodeState {
  const pairs = ['pg', 'db'].map((id) => ({ name: `master-${id}`, value: String(100 * (index + 1)) }));
  return {
    id: name,
    name,
    inCcm: 'true',
    crmd: 'online',
    join: 'member',
    expected: 'member',
    transientAttributes: [{ id: `status-${name}`, rules: [], pairs }],
    resources: [],
  };
}

/** Returns a cluster with this configuration, in which all nodes are online and nothing runs yet. */
export function newCluster(snippets: readonly string[]): ClusterInformation {
  return {
    header: { 'have-quorum': 'true' },
    configuration: load([
      'primitive power stonith:fence_test meta provides=power params pcmk_host_list="n1 n2 n3"',
      ...snippets,
    ]),
    status: { nodes: NODES.map(onlineNode), tickets: [] },
  };
}
