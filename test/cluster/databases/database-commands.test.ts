// @module-tag soak

import { describeCommands, POSTGRES, testSwitchover } from './fixtures/commands-suite.ts';

describeCommands(POSTGRES, testSwitchover);
