import { testTwoMachines } from './suite.ts';

testTwoMachines('watchdogs and an S3 tiebreaker');
