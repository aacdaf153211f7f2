// @module-tag system
// @module-tag slow

import { testTwoMachines } from './suite.ts';

testTwoMachines('fence devices');
