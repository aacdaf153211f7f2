import { EXAMPLE_GROUPS, testExampleGroup } from './example-designs.ts';

testExampleGroup(EXAMPLE_GROUPS.databases);
