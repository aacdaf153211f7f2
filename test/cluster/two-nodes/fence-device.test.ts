// @module-tag system
// @module-tag slow

import { IS_COMMON, testTwoMachines } from './suite.ts';

testTwoMachines('fence devices', IS_COMMON.fenceDevices);
