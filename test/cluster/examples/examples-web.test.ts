// @module-tag system
// @module-tag slow

import { EXAMPLE_GROUPS, testExampleGroup } from './example-suite.ts';

testExampleGroup(EXAMPLE_GROUPS.web);
