import { testTwoMachines } from './two-machines-suite.ts';

testTwoMachines('power control');
