import { parseAgentMetadata } from '@holdfast/formats';
import { expect, test } from 'vitest';
import { agentMarkdown } from '../../src/agents/agent-markdown.ts';

/** Returns the configuration example in the Markdown documentation of an agent with these actions. */
function exampleFor(...actions: string[]): string {
  const read =
    parseAgentMetadata(`<resource-agent name="x"><longdesc>Text</longdesc><shortdesc>Text</shortdesc>
    <parameters/><actions>${actions.join('')}</actions></resource-agent>`);
  if (!read.ok) throw new Error(read.problem);
  return /```\n([\s\S]*)\n```/.exec(agentMarkdown('ocf:acme:x', read.metadata))?.[1] ?? '';
}

const MONITOR = '<action name="monitor" timeout="20s" interval="10s"/>';
const PROMOTE = '<action name="promote" timeout="10s"/>';

test('the example has a monitor operation, and one per role for a promotable agent', () => {
  expect(exampleFor(MONITOR)).toBe('primitive NAME ocf:acme:x \\\n  op monitor interval=10s timeout=20s');
  expect(exampleFor(MONITOR, PROMOTE)).toBe(
    [
      'primitive NAME ocf:acme:x \\',
      '  op monitor interval=10s timeout=20s \\',
      '  op monitor role=Promoted interval=11s timeout=20s',
      'clone CLONE NAME meta promotable=true',
    ].join('\n'),
  );
  const roles = [
    '<action name="monitor" timeout="20s" interval="10s" role="Master"/>',
    '<action name="monitor" timeout="30s" interval="11s" role="Slave"/>',
  ];
  expect(exampleFor(...roles, PROMOTE)).toContain(
    'interval=11s timeout=30s \\\n  op monitor role=Promoted interval=10s timeout=20s\n',
  );
});
