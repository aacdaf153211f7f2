import { testTwoMachines } from './two-machines-suite.ts';

testTwoMachines('watchdogs and object');
