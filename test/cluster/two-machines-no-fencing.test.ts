import { testTwoMachines } from './two-machines-suite.ts';

testTwoMachines('no fencing');
