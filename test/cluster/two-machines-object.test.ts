import { testTwoMachines } from './two-machines-suite.ts';

testTwoMachines('watchdogs and an S3 tiebreaker');
