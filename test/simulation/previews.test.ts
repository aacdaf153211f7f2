// @module-tag system

import { expect, test } from 'vitest';
import { CAMPAIGNS } from './campaigns.ts';

// In seed 3, a wait would overtake the report of an attribute that a node has set for itself.
// In seed 811257314, it would end before the probe that finds its resource.
test.each([1, 2, 3, 4, 5, 6, 811257314])(
  'L15: previews, waits and statuses agree with the services in seed %i',
  (seed) => {
    expect(CAMPAIGNS.previews(seed, 0).findings).toEqual([]);
  },
);
