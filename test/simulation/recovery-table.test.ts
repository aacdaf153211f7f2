// @module-tag system
// @module-tag slow

import { describe, it } from 'vitest';
import { expectNoSurprise } from './expect-no-surprise.ts';

describe('L12: services recover while a fault lasts, apart from the expected failures', () => {
  it('in a covering sample of the table', () => expectNoSurprise('--sample'));
});
