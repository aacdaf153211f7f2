// @module-tag soak

import { EXAMPLE_GROUPS, testExampleGroup } from './example-suite.ts';

testExampleGroup(EXAMPLE_GROUPS.others);
