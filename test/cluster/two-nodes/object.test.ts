// @module-tag soak
// @module-tag slow

import { testTwoMachines } from './suite.ts';

/** The events in which this setup differs most from fence devices alone. */
const DISTINCTIVE = ['the active node crashes', 'the link is cut', 'both nodes lose power, and one returns'];

testTwoMachines('watchdogs and an S3 tiebreaker', (event) => (DISTINCTIVE.includes(event) ? [] : ['soak']));
