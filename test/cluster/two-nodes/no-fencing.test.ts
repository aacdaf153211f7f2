import { testTwoMachines } from './suite.ts';

testTwoMachines('no fencing');
