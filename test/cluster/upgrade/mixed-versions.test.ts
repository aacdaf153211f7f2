// @module-tag system
// @module-tag exclusive
// It builds a release.

import { GENEROUS_TIMING } from '../../harness/timing.ts';
import { testRollingUpgrade, testUpgradeOfPair } from './mixed-suite.ts';
import { LAST_RELEASE as LAST } from './released-version.ts';

testRollingUpgrade('generous', GENEROUS_TIMING);
testUpgradeOfPair(LAST);
