// @module-tag system
// @module-tag recorded

import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { RECORDED_CASES } from '../../../../../test/harness/paths.ts';
import { formatActionGraph } from '../../src/index.ts';
import { parseActionGraph } from '../parse-action-graph.ts';

const directories = ['scheduler-cases', 'scheduler-generated']
  .map((name) => join(RECORDED_CASES, name, 'exp'))
  .filter(existsSync);

/** Removes whitespace, which Pacemaker's own comparison of graphs also ignores. */
const normalize = (text: string): string => text.replace(/\s+/g, '');

describe('a transition graph', () => {
  it.skipIf(directories.length === 0)('round-trips through parsing and printing', () => {
    for (const directory of directories) {
      const differing = readdirSync(directory).filter((file) => {
        const text = readFileSync(join(directory, file), 'utf8');
        return normalize(formatActionGraph(parseActionGraph(text))) !== normalize(text);
      });
      expect(differing, directory).toEqual([]);
    }
  });

  it('with an unknown action is rejected with its position', () => {
    const text =
      '<transition_graph>\n<synapse id="0"><action_set><x/></action_set></synapse></transition_graph>';
    expect(() => parseActionGraph(text)).toThrow(/x is not an action .*line 2/);
  });
});
