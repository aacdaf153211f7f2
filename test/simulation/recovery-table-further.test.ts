// @module-tag soak
// @module-tag slow

import { describe, it } from 'vitest';
import { expectNoSurprise } from './expect-no-surprise.ts';

describe('L12: services recover while a fault lasts, apart from the expected failures', () => {
  it('in every cell of the table', () => expectNoSurprise());
});
