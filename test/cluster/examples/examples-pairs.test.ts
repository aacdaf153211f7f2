// @module-tag soak
// @module-tag slow

import { EXAMPLE_GROUPS, testExampleGroup } from './example-suite.ts';

testExampleGroup(EXAMPLE_GROUPS.pairs);
