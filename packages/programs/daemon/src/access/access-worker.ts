// Entry point of the ACL worker thread.
import { evaluateAccess } from '@holdfast/access';
import { serveTasks } from '../threads/serve-tasks.ts';
import type { AccessTask } from './access-thread.ts';

serveTasks<AccessTask>((configuration, { bound, question }) =>
  evaluateAccess(configuration, bound, question),
);
