import { expect, test } from 'vitest';
import { agentQuestion, answerInShort } from '../src/crm/agent-questions.ts';

const AGENTS = ['ocf:heartbeat:Dummy', 'ocf:heartbeat:IPaddr2', 'ocf:pacemaker:Dummy', 'stonith:fence_x'];

/** Output of crmsh 4.4.0, which has the names in columns. */
test.each([
  ['classes', ['ocf / heartbeat pacemaker', 'stonith']],
  ['names:ocf:pacemaker', ['Dummy']],
  ['names:stonith', ['fence_x']],
  ['names:ocf', ['Dummy', 'IPaddr2']],
  ['providers:Dummy', ['heartbeat pacemaker']],
  ['providers:nothing', []],
])('%s is answered as in crmsh', (word, lines) => {
  const question = agentQuestion(word);
  expect(question && answerInShort(question, AGENTS)).toEqual(lines);
});

test('a part of a name is no question', () => {
  expect(agentQuestion('ocf:heartbeat')).toBeUndefined();
});
