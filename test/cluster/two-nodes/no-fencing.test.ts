// @module-tag soak
// @module-tag slow

import { testTwoMachines } from './suite.ts';

/** The events in which this setup differs most from fence devices alone. */
const DISTINCTIVE = ['the active node crashes', 'the link is cut', 'the active node is stopped'];

testTwoMachines('no fencing', (event) => (DISTINCTIVE.includes(event) ? [] : ['soak']));
