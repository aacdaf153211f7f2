// @module-tag soak

import { IS_COMMON, testTwoMachines } from './suite.ts';

testTwoMachines('fence devices', (event) => !IS_COMMON.fenceDevices(event));
