// @module-tag soak
// @module-tag slow

import { IS_COMMON, testTwoMachines } from './suite.ts';

testTwoMachines('watchdogs and an S3 tiebreaker', IS_COMMON.object);
