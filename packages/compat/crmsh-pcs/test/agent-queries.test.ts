import { expect, test } from 'vitest';
import { formatAgentQuery, parseAgentQuery } from '../src/crm/agent-queries.ts';

const AGENTS = ['ocf:heartbeat:Dummy', 'ocf:heartbeat:IPaddr2', 'ocf:pacemaker:Dummy', 'stonith:fence_x'];

/** The expected lines are the output of crmsh 4.4.0, which prints the names in columns. */
test.each([
  ['classes', ['ocf / heartbeat pacemaker', 'stonith']],
  ['names:ocf:pacemaker', ['Dummy']],
  ['names:stonith', ['fence_x']],
  ['names:ocf', ['Dummy', 'IPaddr2']],
  ['providers:Dummy', ['heartbeat pacemaker']],
  ['providers:nothing', []],
])('the query %s returns the same result as in crmsh', (word, lines) => {
  const question = parseAgentQuery(word);
  expect(question && formatAgentQuery(question, AGENTS)).toEqual(lines);
});

test('a partial agent name is not a query', () => {
  expect(parseAgentQuery('ocf:heartbeat')).toBeUndefined();
});
