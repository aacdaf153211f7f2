import { testTwoMachines } from './two-machines-suite.ts';

testTwoMachines('fence devices and a witness');
