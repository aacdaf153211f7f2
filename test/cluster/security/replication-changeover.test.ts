// @module-tag soak
// @module-tag exclusive
// It builds a release.

import { SUBJECTS, testEncryptedReplication } from './replication-suite.ts';

for (const subject of Object.values(SUBJECTS)) testEncryptedReplication(subject, 'upgraded');
