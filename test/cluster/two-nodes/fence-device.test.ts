// @module-tag system
// @module-tag slow

import { testTwoMachines } from './suite.ts';

testTwoMachines('fence devices', (event) => (event === 'a fence device that takes 20000 ms' ? ['soak'] : []));
