import { testTwoMachines } from './suite.ts';

testTwoMachines('fence devices');
