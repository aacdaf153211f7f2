// @module-tag soak
// @module-tag slow

import { IS_COMMON, testTwoMachines } from './suite.ts';

testTwoMachines('fence devices and a witness', IS_COMMON.witness);
