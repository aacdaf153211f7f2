// @module-tag soak
// @module-tag slow

import { testTwoMachines } from './suite.ts';

testTwoMachines('no fencing');
