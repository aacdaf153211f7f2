// @module-tag soak

import { SUBJECTS, testEncryptedReplication } from './replication-suite.ts';

for (const subject of Object.values(SUBJECTS)) testEncryptedReplication(subject, 'new');
